// Package simulation tests how web/broker reads a queue, against a model of RabbitMQ in virtual time. It has only tests.
// Start at TestSimulation.
//
//   - The model: broker, wire (AMQP), api (the management API), worker.
//   - The steps of a history: world, operator.
//   - The rules: invariants, liveness.
//   - Random histories: simulation. Fixed ones: scenarios, recovery, trouble, seeds, copy.
//   - The bugs that it must catch: planted.
package simulation
