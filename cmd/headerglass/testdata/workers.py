"""Fails three tasks each in a real Dramatiq and a real Celery worker. The argument is the broker's URL."""

import sys
import threading

import celery
import dramatiq
import kombu
from celery.contrib.testing.worker import start_worker
from dramatiq.brokers.rabbitmq import RabbitmqBroker

url = sys.argv[1]

broker = RabbitmqBroker(url=url)
dramatiq.set_broker(broker)
attempts = threading.Semaphore(0)


@dramatiq.actor(queue_name="billing", max_retries=1, min_backoff=10, max_backoff=20)
def charge(order):
    attempts.release()
    raise LookupError(f"order {order} not found")


for order in range(4711, 4714):
    charge.send(order)
worker = dramatiq.Worker(broker, worker_threads=1, worker_timeout=100)
worker.start()
for _ in range(6):
    assert attempts.acquire(timeout=60)
worker.stop()

app = celery.Celery(broker=url)
dead = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "mail.dlq"}
app.conf.update(task_queues=[kombu.Queue("mail", queue_arguments=dead)], task_default_queue="mail")


@app.task(name="shop.mail", bind=True, acks_late=True)
def mail(task):
    if task.request.retries < 2:
        raise task.retry(countdown=0)
    attempts.release()
    raise celery.exceptions.Reject("no such address", requeue=False)


for _ in range(3):
    mail.delay()
with start_worker(app, pool="solo", perform_ping_check=False, shutdown_timeout=60):
    for _ in range(3):
        assert attempts.acquire(timeout=60)
