"""Runs the Celery worker of workers.py after its bug is fixed, and prints how many tasks it has done."""

import sys
import threading

import celery
import kombu
from celery.contrib.testing.worker import start_worker

app = celery.Celery(broker=sys.argv[1])
dead = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "mail.dlq"}
app.conf.update(task_queues=[kombu.Queue("mail", queue_arguments=dead)], task_default_queue="mail")
done = threading.Semaphore(0)


@app.task(name="shop.mail")
def mail():
    done.release()


with start_worker(app, pool="solo", perform_ping_check=False, shutdown_timeout=60):
    tasks = sum(done.acquire(timeout=60) for _ in range(3))
print("tasks done:", tasks, file=sys.__stdout__)
