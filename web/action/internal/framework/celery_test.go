package framework

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/web/internal/headeredit"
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

func TestCeleryDeadline(t *testing.T) {
	now := time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

	for expires, want := range map[any]bool{
		"2026-03-02T11:59:59.999999+00:00": true,
		"2026-03-02T12:00:00.000001+00:00": false,
		"2026-03-02T13:00:00+02:00":        true,
		"2026-03-02T11:00:00-02:00":        false,
		"2026-03-02T11:59:59.5":            true,
		"2026-03-02T12:00:01":              false,
		"2026-03-02 13:00+0200":            true,
		"20260302T110000Z":                 true,
		"2026-03-02":                       true,
		"":                                 true,
		"yesterday":                        false,
		"1700000000":                       false,
		int32(60):                          false,
		nil:                                false,
		now.Add(-time.Second):              true,
		now.Add(time.Second):               false,
	} {
		for _, lacking := range []string{"", "task", "id", "lang"} {
			got := taskExpiring(expires, lacking).Deadline().Missed(now)
			if want := want && lacking == ""; got != want {
				t.Errorf("expires %#v, lacking %q: missed is %t, want %t", expires, lacking, got, want)
			}
		}
	}
}

func taskExpiring(expires any, lacking string) Message {
	table := encode.Table(func(e *encode.Encoder) {
		for _, name := range []string{"task", "id", "lang"} {
			if name != lacking {
				e.Str(name, "x")
			}
		}

		switch value := expires.(type) {
		case string:
			e.Str("expires", value)
		case int32:
			e.Int32("expires", value)
		case time.Time:
			e.Timestamp("expires", value.Unix())
		default:
			e.Void("expires")
		}
	})
	return Message{Headers: fieldtable.View(table, fieldtable.RabbitMQ())}
}

func TestCeleryDeadlinesThatAreNoTime(t *testing.T) {
	empty := Deadline{Framework: "Celery", Header: "expires", Empty: true}
	unreadable := Deadline{Framework: "Celery", Header: "expires", Unreadable: true}

	for encoded, want := range map[string]Deadline{
		"t\x00": empty, "b\x00": empty, "B\x00": empty, "s\x00\x00": empty, "u\x00\x00": empty,
		"I\x00\x00\x00\x00": empty, "f\x80\x00\x00\x00": empty, "D\x02\x00\x00\x00\x00": empty,
		"l\x00\x00\x00\x00\x00\x00\x00\x00": empty, "d\x00\x00\x00\x00\x00\x00\x00\x00": empty,
		"S\x00\x00\x00\x00": empty, "x\x00\x00\x00\x00": empty, "A\x00\x00\x00\x00": empty, "F\x00\x00\x00\x00": empty,

		"t\x01": unreadable, "I\x00\x00\x00\x3c": unreadable, "S\x00\x00\x00\x010": unreadable, "A\x00\x00\x00\x01V": unreadable,
		"S\x00\x00\x00\x0e20200101T1200Z": unreadable, "S\x00\x00\x00\x132020-01-01T24:00:00": unreadable,
		"S\x00\x00\x00\x0a2020-W01-1": unreadable,
	} {
		table := headeredit.With(taskExpiring(nil, "").Headers.Encoded(), "expires", []byte(encoded))

		got := Message{Headers: fieldtable.View(table, fieldtable.RabbitMQ())}.Deadline()
		if got == nil || *got != want || got.Missed(time.Now()) != want.Empty {
			t.Errorf("expires %q: got %+v, want %+v", encoded, got, want)
		}
	}
}
