package shell

import "testing"

func TestAHoldNamesItsQueues(t *testing.T) {
	labels := map[string]string{"------.dlq-a08fca60": "платеж.dlq"}
	for want, hold := range map[string]Hold{
		"A plan holds the queue's messages.":                  {Sources: []string{""}},
		"An action holds the messages of orders, платеж.dlq.": {Sources: []string{"orders", "------.dlq-a08fca60"}, Running: true},
	} {
		if got := hold.sentence(labels); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
