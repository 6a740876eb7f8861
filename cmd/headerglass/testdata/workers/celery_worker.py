"""A Celery worker with topic routes. See the type worker in workers_process_test.go."""

import os
import sys

import celery
import kombu
from celery.contrib.testing.worker import start_worker

url, fixed, *topologies = sys.argv[1:]


def report(text):
    os.write(1, f"report: {text}\n".encode())  # Celery redirects sys.stdout


def work_queue(name, _kind, key):
    arguments = {"x-dead-letter-exchange": f"{name}.dlx"}
    if key:
        arguments["x-dead-letter-routing-key"] = key
    return kombu.Queue(f"{name}.work", kombu.Exchange(name, "topic"), "order.*", queue_arguments=arguments)


def route(_task, args, _kwargs, _options, **_):
    return {"queue": f"{args[0]}.work", "routing_key": "order.created"}


queues = [work_queue(*topology.split(":")) for topology in topologies]
app = celery.Celery(broker=url)
app.conf.update(task_queues=queues, task_routes=[route], task_acks_late=True, worker_enable_remote_control=False)


@app.task(name="shop.order", bind=True)
def order(task, name, retries, *_secrets, **_more_secrets):
    if os.path.exists(fixed):
        report(f"{name} succeeded")
        return
    report(f"{name} failed")
    if task.request.retries < retries:
        raise task.retry(countdown=0)
    raise celery.exceptions.Reject("order 4711 not found", requeue=False)


# Nobody consumes this queue, so the broker dead-letters a task at its deadline, before any worker has seen its id.
unattended = kombu.Queue(
    "unattended", kombu.Exchange("unattended"), "order.created", queue_arguments={"x-dead-letter-exchange": "shop.dlx"}
)
options = {"expired": {"expires": 0, "queue": unattended}, "lasting": {"expires": 3600}}

with start_worker(app, pool="solo", perform_ping_check=False, shutdown_timeout=60):
    report("ready")
    for line in sys.stdin:
        name, kind = line.split()
        kind, _, protocol = kind.partition("/")
        app.amqp.create_task_message = app.amqp.task_protocols[int(protocol or 2)]
        if kind == "secret":
            order.apply_async((name, 0, "s3cr3t"), {"card": "s3cr3t"}, headers={"authorization": "Bearer s3cr3t"})
            continue
        order.apply_async((name, 2 if kind == "retry" else 0), **options.get(kind, {}))
