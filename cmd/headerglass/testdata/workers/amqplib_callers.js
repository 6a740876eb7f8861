// A service on the queue tax, and for each line of the input a new client that calls the queue pricing. Every client
// counts its message ids from 1, and sends no correlation id. See workers_follow_test.go.
const amqplib = require("amqplib");
const crypto = require("node:crypto");
const readline = require("node:readline");

async function call(connection) {
  const channel = await connection.createChannel();
  const { queue } = await channel.assertQueue("", { exclusive: true });
  const headers = { traceparent: `00-${crypto.randomBytes(16).toString("hex")}-${crypto.randomBytes(8).toString("hex")}-01` };

  await channel.consume(queue, (reply) => console.log(`report: reply to ${reply.properties.correlationId}`), { noAck: true });
  channel.sendToQueue("pricing", Buffer.from("cart"), { messageId: "1", replyTo: queue, headers });
}

async function main() {
  const connection = await amqplib.connect(process.argv[2]);
  const channel = await connection.createChannel();
  const answer = ({ properties }) => channel.sendToQueue(properties.replyTo, Buffer.from("vat"), { correlationId: properties.correlationId });
  await channel.consume("tax", answer, { noAck: true });

  readline
    .createInterface({ input: process.stdin })
    .on("line", () => call(connection))
    .on("close", () => process.exit());
  console.log("report: ready");
}

main();
