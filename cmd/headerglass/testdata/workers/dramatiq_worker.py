"""A Dramatiq worker with one retry. See the type worker in workers_process_test.go."""

import os
import sys

import dramatiq
from dramatiq.brokers.rabbitmq import RabbitmqBroker

url, fixed, topology = sys.argv[1:]
name = topology.split(":")[0]
broker = RabbitmqBroker(url=url)
dramatiq.set_broker(broker)


def report(text):
    os.write(1, f"report: {text}\n".encode())


@dramatiq.actor(queue_name=f"{name}.work", max_retries=1, min_backoff=10, max_backoff=20)
def charge(order):
    if not os.path.exists(fixed):
        report(f"{name} failed")
        raise LookupError(f"order {order} not found")
    report(f"{name} succeeded")


broker.declare_queue(charge.queue_name, ensure=True)
worker = dramatiq.Worker(broker, worker_threads=1, worker_timeout=100)
worker.start()
report("ready")
for _ in sys.stdin:
    charge.send(4711)
worker.stop()
