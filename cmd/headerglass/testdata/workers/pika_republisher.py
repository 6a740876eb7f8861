"""Republishes the carts of one tenant to dlq, with the error in a header. See workers_explanations_test.go."""
import sys

import pika


def handle(channel, delivery, properties, body):
    if properties.headers["tenant"] == "hooli":
        properties.headers.update({"x-last-error": "KeyError: no price list", "x-original-queue": "carts"})
        channel.basic_publish("", "dlq", body, properties)
    channel.basic_ack(delivery.delivery_tag)


channel = pika.BlockingConnection(pika.URLParameters(sys.argv[1])).channel()
channel.basic_consume("carts", handle)
print("report: ready", flush=True)
channel.start_consuming()
