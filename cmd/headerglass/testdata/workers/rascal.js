// A Rascal subscriber that republishes a failed message twice, and then once more to have it rejected with its error.
// See the type worker in workers_process_test.go.
const fs = require("node:fs");
const readline = require("node:readline");
const rascal = require("rascal");

const [url, fixed, ...topologies] = process.argv.slice(2);
const recovery = [
  { strategy: "republish", attempts: 2 },
  { strategy: "republish", immediateNack: true },
];
const report = (text) => console.log(`report: ${text}`);

async function main() {
  const vhost = { connection: { url }, exchanges: {}, queues: {}, bindings: {}, publications: {}, subscriptions: {} };
  for (const [name, , key] of topologies.map((topology) => topology.split(":"))) {
    const queue = `${name}.work`;
    const dead = { "x-dead-letter-exchange": `${name}.dlx`, ...(key && { "x-dead-letter-routing-key": key }) };
    vhost.exchanges[name] = { type: "topic" };
    vhost.queues[queue] = { options: { arguments: dead } };
    vhost.bindings[name] = { source: name, destination: queue, bindingKey: "order.*" };
    vhost.publications[name] = { exchange: name, routingKey: "order.created" };
    vhost.subscriptions[name] = { queue };
  }
  const names = Object.keys(vhost.subscriptions);
  const config = rascal.withDefaultConfig({ vhosts: { [new URL(url).pathname.slice(1)]: vhost } });
  const broker = await rascal.BrokerAsPromised.create(config);
  broker.on("error", console.error);
  for (const name of names) {
    const subscription = await broker.subscribe(name);
    subscription.on("error", console.error).on("message", (message, _content, ackOrNack) => {
      // Rascal restores the key of a message that it has republished, and handlers dispatch by it.
      if (message.fields.routingKey !== "order.created") {
        report(`${name} got the key ${message.fields.routingKey}`);
      }
      if (fs.existsSync(fixed)) {
        report(`${name} succeeded`);
        ackOrNack();
      } else {
        report(`${name} failed`);
        ackOrNack(new Error("order 4711 not found"), recovery);
      }
    });
  }
  report("ready");
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const publication = await broker.publish(line.split(" ")[0], { order: 4711 });
    publication.on("error", console.error);
  }
  await broker.shutdown();
}

main();
