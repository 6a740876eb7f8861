// Republishes the carts of one tenant to dlq, with the error in a header. See workers_explanations_test.go.
const amqplib = require("amqplib");

async function main() {
  const connection = await amqplib.connect(process.argv[2]);
  const channel = await connection.createChannel();

  await channel.consume("carts", (message) => {
    if (message.properties.headers.tenant === "hooli") {
      const headers = { ...message.properties.headers, "x-last-error": "Error: no price list", "x-original-queue": "carts" };
      channel.sendToQueue("dlq", message.content, { ...message.properties, headers });
    }
    channel.ack(message);
  });
  console.log("report: ready");
}

main();
