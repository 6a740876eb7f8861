// Package simulation tests that web/action loses no message, against models of a broker and a disk. It has only tests.
// Start at TestSimulation.
//
//   - The models: broker, channel, disk. With exchanges and several queues: wired, routes.
//   - A history's steps: history, run. The rules: check.
//   - Random histories: simulation (one queue), several.
//   - On a real RabbitMQ: node, node_chosen, proxy.
//   - The bugs that it must catch: planted.
package simulation
