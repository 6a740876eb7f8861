package framework

import (
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// celeryRoute also applies to a task that has not failed, since a moved task can be retried too.
func celeryRoute(m Message) Route {
	if query.IsCeleryTask(m.Headers) {
		return Route{RetriedBy: "Celery"}
	}
	return Route{}
}

func celeryID(m Message) (string, bool) {
	id, ok := Text(m.Headers, "id")
	return id, ok && query.IsCeleryTask(m.Headers)
}

func celeryResets(m Message) []headeredit.Edit {
	if m.Failure == nil || m.Failure.Convention != "celery" {
		return nil
	}
	return []headeredit.Edit{{Kind: headeredit.Reset, Name: "retries", Path: headeredit.TopLevel("retries"), Value: "0"}}
}

func celeryDelayed(m Message) bool { return query.IsCeleryTask(m.Headers) && m.count("retries") > 0 }
