"""The pricing service of a shop, and the tax service that it calls. See workers_traffic_test.go."""
import json
import sys
import uuid

import pika

channel = pika.BlockingConnection(pika.URLParameters(sys.argv[1])).channel()
replies = channel.queue_declare("", exclusive=True).method.queue
waiting = {}


def report(event, body, properties, **rest):
    print("report: " + json.dumps({"event": event, "body": body, "headers": properties.headers or {}, **rest}), flush=True)


def publish(key, body, **properties):
    text = json.dumps(body, separators=(",", ":"))
    properties = pika.BasicProperties(content_type="application/json", **properties)
    report("published", text, properties, exchange="", key=key)
    channel.basic_publish("", key, text, properties)


def consume(queue, handle):
    def take(_, delivery, properties, body):
        report("received", body.decode(), properties, queue=queue, redelivered=delivery.redelivered)
        handle(properties, json.loads(body))
        channel.basic_ack(delivery.delivery_tag)

    channel.basic_consume(queue, take)


def ask_for_tax(request, body):
    call = str(uuid.uuid4())
    waiting[call] = request
    publish("tax.rpc", {"taxed": body["cart"]}, app_id="pricing", correlation_id=call, reply_to=replies, headers=request.headers)


def tell_tax(request, body):
    publish(request.reply_to, {"taxed": body["taxed"], "vat": 19}, app_id="tax", correlation_id=request.correlation_id)


def tell_price(reply, body):
    request = waiting.pop(reply.correlation_id)
    publish(request.reply_to, {"cart": body["taxed"], "total": 100 + body["vat"]}, app_id="pricing", correlation_id=request.correlation_id)


consume("pricing.rpc", ask_for_tax)
consume("tax.rpc", tell_tax)
consume(replies, tell_price)
print("report: ready", flush=True)
channel.start_consuming()
