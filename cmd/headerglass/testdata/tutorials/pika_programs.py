"""Publishers and workers in the shape of RabbitMQ's six tutorials. See TestNodeFirstMessage.

The arguments are the broker's URL, the name of the queue or exchange, and "publish" or "work".
"""

import sys
import threading
import time
import uuid

import pika
import pika.data

url, target, role = sys.argv[1:]

# The type of each exchange, the keys that its subscriber binds, and the key that is published.
EXCHANGES = {
    "logs": ("fanout", [""], ""),
    "direct_logs": ("direct", ["error", "warning"], "error"),
    "topic_logs": ("topic", ["kern.*", "*.critical"], "kern.critical"),
}


def report(*words):
    print("report:", *words, flush=True)


def connect():
    parameters = pika.URLParameters(url)
    parameters.heartbeat = 0  # a publisher blocks on its input
    return pika.BlockingConnection(parameters).channel()


def declare(channel):
    if target in EXCHANGES:
        channel.exchange_declare(target, EXCHANGES[target][0])
    else:
        channel.queue_declare(target, durable=True, arguments={"x-queue-type": "quorum"})


def private_queue(channel):
    return channel.queue_declare("", exclusive=True).method.queue


def encoded_field(name, value):
    pieces = []
    pika.data.encode_table(pieces, {name: value})
    return b"".join(pieces)[4:].hex()


def publish():
    channel = replies = None
    exchange, key = (target, EXCHANGES[target][2]) if target in EXCHANGES else ("", target)

    report("ready")
    for line in sys.stdin:
        if channel is None:  # nothing is declared before the first message
            channel = connect()
            if target == "rpc_queue":  # only the server declares it
                replies = private_queue(channel)
                channel.basic_consume(replies, lambda *_: None, auto_ack=True)
            else:
                declare(channel)
            channel.confirm_delivery()

        name, header = line.split()
        properties = pika.BasicProperties(headers={header: 7, "tenant": "acme"})
        if target == "task_queue":
            properties.delivery_mode = pika.DeliveryMode.Persistent.value
        if replies:
            properties.reply_to = replies
            properties.correlation_id = str(uuid.uuid4())

        began = time.time_ns() // 1_000_000
        channel.basic_publish(exchange, key, name, properties)
        report(began, *(encoded_field(*field) for field in properties.headers.items()))


def work():
    channel = connect()
    declare(channel)

    queue = target
    if target in EXCHANGES:
        queue = private_queue(channel)
        for key in EXCHANGES[target][1]:
            channel.queue_bind(queue, target, key)

    acknowledges = target in ("task_queue", "rpc_queue")
    if acknowledges:
        channel.basic_qos(prefetch_count=1)

    def handle(_, method, properties, body):
        if properties.reply_to:
            reply = pika.BasicProperties(correlation_id=properties.correlation_id)
            channel.basic_publish("", properties.reply_to, b"done", reply)
        if acknowledges:
            channel.basic_ack(method.delivery_tag)
        report(body.decode(), method.redelivered, properties.headers.get("x-delivery-count", 0))

    def stop_at_end_of_input():
        sys.stdin.read()
        channel.connection.add_callback_threadsafe(channel.stop_consuming)

    channel.basic_consume(queue, handle, auto_ack=not acknowledges)
    threading.Thread(target=stop_at_end_of_input, daemon=True).start()
    report("ready")
    channel.start_consuming()
    channel.connection.close()


{"publish": publish, "work": work}[role]()
