"""A Celery worker with the default routes, which use the default exchange. See TestWorkers_Bystander."""

import os
import sys

import celery
from celery.contrib.testing.worker import start_worker

app = celery.Celery(broker=sys.argv[1])
app.conf.update(task_default_queue="work", worker_enable_remote_control=False)


def report(text):
    os.write(1, f"report: {text}\n".encode())  # Celery redirects sys.stdout


@app.task(name="shop.order", bind=True)
def order(task, name):
    report(name + (" redelivered" if task.request.delivery_info["redelivered"] else ""))


with start_worker(app, pool="solo", perform_ping_check=False, shutdown_timeout=60):
    report("ready")
    for line in sys.stdin:
        for name in line.split():
            order.delay(name)
