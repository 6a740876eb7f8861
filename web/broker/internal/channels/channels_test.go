package channels

import (
	"fmt"
	"math"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestRefusedAt(t *testing.T) {
	for reason, want := range map[string]int64{
		"number of channels opened for user 'a' has reached the maximum allowed user limit of (10)": 10,
		"number of channels opened for user 'a' has reached the maximum allowed user limit of 12":   12,
		"number of channels opened for user 'a name that is cut off...":                             math.MaxInt64,
		"number of channels opened on node 'rabbit@a' has reached the maximum allowed limit of (5)": math.MaxInt64,
		"connection refused for user 'a': user connection limit (2) is reached":                     0,
	} {
		err := fmt.Errorf("opening: %w", &amqp.Error{Code: amqp.NotAllowed, Reason: "NOT_ALLOWED - " + reason})
		if limit, refused := RefusedAt(err); limit != want || refused != (want > 0) {
			t.Errorf("%s: got %d, %t; want %d", reason, limit, refused, want)
		}
	}
}
