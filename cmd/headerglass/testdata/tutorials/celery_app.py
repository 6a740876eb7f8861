"""A Celery application with the default queue and routes. It has the arguments and the reports of pika_programs.py."""

import os
import sys
import threading
import time

import celery
from amqp.serialization import dumps
from celery.contrib.testing.worker import start_worker
from celery.signals import before_task_publish

url, _, role = sys.argv[1:]

ready = threading.Event()  # waiting jobs must not be reported first
app = celery.Celery(broker=url)
app.conf.update(worker_enable_remote_control=False, broker_transport_options={"confirm_publish": True})


def report(*words):
    os.write(1, " ".join(["report:", *map(str, words)]).encode() + b"\n")  # Celery redirects sys.stdout


@app.task(name="photos.resize", bind=True)
def resize(task, name):
    ready.wait()
    report(name, task.request.delivery_info["redelivered"], 0)


def publish():
    sent = {}

    @before_task_publish.connect(weak=False)
    def note(headers, **_):
        sent.update(headers=headers, began=time.time_ns() // 1_000_000)

    report("ready")
    for line in sys.stdin:
        name, header = line.split()
        resize.apply_async([name], headers={header: 7})
        report(sent["began"], *(dumps("F", [dict([field])])[4:].hex() for field in sent["headers"].items()))


def work():
    with start_worker(app, pool="solo", perform_ping_check=False, shutdown_timeout=60):
        report("ready")
        ready.set()
        sys.stdin.read()


{"publish": publish, "work": work}[role]()
