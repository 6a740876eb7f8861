//go:build workers

package main

import "testing"

// TestWorkersCeleryDeadline checks that the worker runs each redriven task, and that every other is still in its queue.
func TestWorkersCeleryDeadline(t *testing.T) {
	t.Parallel()
	const (
		each = 10 // tasks whose deadline has passed, and tasks that still have time
		all  = "--all|--queue|shop.dlq|--to|shop.work"
	)
	a := startActing(t, sharedNode.Node(t))
	a.queue("shop.dlq", nil)
	a.exchange("shop.dlx", "fanout", "shop.dlq", "")
	w := startWorker(t, pythonWorker("celery_worker.py"), a.url, []topology{{name: "shop"}})

	for range each {
		w.sendFailing(t, "shop", "expired")
		w.sendFailing(t, "shop", "lasting")
	}
	w.expect(t, "shop failed", each)
	a.expectOnly(map[string]int{"shop.dlq": 2 * each})
	w.fix(t)

	t.Log(a.act(exitFailed, "redrive", all, "10 messages cannot go", "--unset expires sends it"))
	w.expect(t, "shop succeeded", each)
	a.expectOnly(map[string]int{"shop.dlq": each})

	a.act(exitOK, "redrive", all+"|--limit|1|--set|expires:longstr="+distantDeadline)
	a.act(exitOK, "redrive", all+"|--unset|expires")
	w.expect(t, "shop succeeded", each)
	w.stop(t)
	a.expectOnly(nil)
}

func TestWorkersCeleryDeadlineInTheBody(t *testing.T) {
	t.Parallel()
	const each = 10
	a := startActing(t, sharedNode.Node(t))
	a.queue("shop.dlq", nil)
	a.exchange("shop.dlx", "fanout", "shop.dlq", "")
	w := startWorker(t, pythonWorker("celery_worker.py"), a.url, []topology{{name: "shop"}})

	for range each {
		w.sendFailing(t, "shop", "expired/1")
		w.sendFailing(t, "shop", "lasting/1")
	}
	w.expect(t, "shop failed", each)
	a.expectOnly(map[string]int{"shop.dlq": 2 * each})
	w.fix(t)

	a.act(exitFailed, "redrive", "--all|--queue|shop.dlq|--to|shop.work", "10 messages cannot go", "the deadline in its body has passed")
	w.expect(t, "shop succeeded", each)
	a.expectOnly(map[string]int{"shop.dlq": each})

	a.act(exitOK, "delete", "--queue|shop.dlq|-q|$body.task IS NOT NULL AND instant($body.expires) < NOW()")
	w.stop(t)
	a.expectOnly(nil)
}
