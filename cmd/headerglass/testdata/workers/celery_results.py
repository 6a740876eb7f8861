"""A Celery worker, and for each line of the input a script that waits for five results. See workers_follow_test.go."""

import os
import subprocess
import sys

import celery
from celery.contrib.testing.worker import start_worker

app = celery.Celery(broker=sys.argv[1], backend="rpc://")
app.conf.update(worker_enable_remote_control=False)


def report(text):
    os.write(1, f"report: {text}\n".encode())  # Celery redirects sys.stdout


@app.task(name="shop.double")
def double(n):
    return 2 * n


if sys.argv[2] == "script":
    results = [double.delay(n) for n in range(5)]
    report([result.get(timeout=60) for result in results])
else:
    with start_worker(app, pool="solo", perform_ping_check=False, shutdown_timeout=60):
        report("ready")
        for _ in sys.stdin:
            subprocess.run([sys.executable, __file__, sys.argv[1], "script"], check=True)
