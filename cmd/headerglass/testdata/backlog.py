"""Fills orders.dlq as makeBacklog does, with Celery and pika. The argument is the broker's URL."""

import sys
import time

import celery
import kombu
import pika

url = sys.argv[1]
channel = pika.BlockingConnection(pika.URLParameters(url)).channel()
dead = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dlq"}


def await_dead_letters(count):
    while channel.queue_declare("orders.dlq", passive=True).method.message_count < count:
        time.sleep(0.05)


for n in range(1, 201):
    text = f"order {n} <b>not</b> found"
    channel.basic_publish("", "orders.dlq", b"", pika.BasicProperties(
        app_id="billing", message_id=f"id-{n}", timestamp=int(time.time()) - 3600,
        headers={"x-exception-message": text, "x-exception-stacktrace": f"shop.NotFound: {text}"}))
for n in range(201, 17001):
    channel.basic_publish("", "mail", b"", pika.BasicProperties(
        app_id="newsletter", message_id=f"id-{n}", expiration="0", headers={"tenant": f"t{n % 4}"}))
await_dead_letters(17000)

app = celery.Celery(broker=url)
app.conf.update(task_queues=[kombu.Queue("orders", queue_arguments=dead)], task_default_queue="orders")
for n in range(3200):
    app.send_task("shop.order", args=[n], headers={"tenant": "acme"})
for delivery, _, _ in channel.consume("orders"):
    if delivery.delivery_tag == 3200:
        break
channel.basic_nack(3200, multiple=True, requeue=False)
await_dead_letters(20200)
