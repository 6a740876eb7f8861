package framework

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestTaskAndIDAloneAreNotCelery(t *testing.T) {
	for third, want := range map[string]string{"lang": "Celery", "origin": "Celery", "tenant": ""} {
		table := encode.Table(func(e *encode.Encoder) {
			e.Str("task", "bill")
			e.Str("id", "1")
			e.Str(third, "py")
		})
		m := Message{Headers: fieldtable.View(table, fieldtable.RabbitMQ())}
		if got := m.Route().RetriedBy; got != want {
			t.Errorf("with %s: got %q, want %q", third, got, want)
		}
	}
}
