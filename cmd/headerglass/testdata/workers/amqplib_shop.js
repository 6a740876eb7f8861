// The checkout and the billing of a shop, and a consumer for each other queue. See workers_traffic_test.go.
// Each line of its input is the id of a cart, for which it places an order.
const amqplib = require("amqplib");
const crypto = require("node:crypto");
const readline = require("node:readline");

const DIRECT_REPLY = "amq.rabbitmq.reply-to";

function report(event, place, body, properties, redelivered = false) {
  const headers = properties.headers ?? {};
  console.log("report: " + JSON.stringify({ event, ...place, body: String(body), headers, redelivered }));
}

function publish(channel, exchange, key, body, properties) {
  report("published", { exchange, key }, body, properties);
  channel.publish(exchange, key, Buffer.from(body), { contentType: "application/json", mandatory: true, ...properties });
}

function consume(channel, queue, handle = () => {}) {
  const noAck = queue === DIRECT_REPLY;
  const take = (message) => {
    report("received", { queue }, message.content, message.properties, message.fields.redelivered);
    handle(message);
    if (!noAck) channel.ack(message);
  };
  return channel.consume(queue, take, { noAck });
}

async function startCheckout(channel) {
  const traces = new Map();
  const call = (queue, body, traceparent) => {
    const correlationId = crypto.randomUUID();
    traces.set(correlationId, traceparent);
    publish(channel, "", queue, JSON.stringify(body), { appId: "checkout", correlationId, replyTo: DIRECT_REPLY, headers: { traceparent } });
  };

  channel.on("return", (message) => report("returned", {}, message.content, message.properties));
  await consume(channel, DIRECT_REPLY, (reply) => {
    const { cart, total } = JSON.parse(reply.content);
    const traceparent = traces.get(reply.properties.correlationId);
    const announce = (exchange, key, body, headers) =>
      publish(channel, exchange, key, JSON.stringify(body), { appId: "checkout", messageId: crypto.randomUUID(), headers: { traceparent, ...headers } });

    call("stock.rpc", { reserve: cart }, traceparent);
    announce("notify", "", { sms: cart }, { medium: "sms" });
    announce("notify", "", { fax: cart }, { medium: "fax" });
    announce("partners", "unknown", { partner: cart }, {});
    announce("shop.events", "order.created", { order: cart, total }, { tenant: "acme", retries: 0 });
  });

  const order = (cart) => call("pricing.rpc", { cart }, `00-${crypto.randomBytes(16).toString("hex")}-${crypto.randomBytes(8).toString("hex")}-01`);
  readline.createInterface({ input: process.stdin }).on("line", order);
}

// Billing fails the first attempt for the tenant acme.
function startBilling(channel) {
  return consume(channel, "billing.orders", ({ content, properties }) => {
    if (properties.headers.tenant === "acme" && properties.headers.retries === 0) {
      publish(channel, "billing.retry", "order.created", content, { ...properties, headers: { ...properties.headers, retries: 1 } });
    }
  });
}

async function main() {
  const connection = await amqplib.connect(process.argv[2]);
  await startCheckout(await connection.createChannel());
  await startBilling(await connection.createChannel());

  const others = await connection.createChannel();
  for (const queue of ["audit", "notify.sms", "stock.rpc", "unrouted"]) await consume(others, queue);
  console.log("report: ready");
}

main();
