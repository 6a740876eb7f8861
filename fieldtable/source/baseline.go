package source

import (
	"fmt"
	"time"
)

// A copy of live traffic ends at the first of these.
const (
	BaselineMessages = 500
	BaselineTime     = 30 * time.Second
)

// BaselineGrace is how long the last arrivals of a copy get to fail, before the dead letters are read again.
const BaselineGrace = time.Second

// Baseline is the state of a copy of live traffic, with which failures are compared.
type Baseline struct {
	Queue   string
	Running bool
	Copied  uint64
	// Error says why it could not copy, or has ended early.
	Error string
}

// Outcome words a copy that has ended. compared is how many healthy messages the explanation could use.
func (b Baseline) Outcome(compared int) string {
	switch {
	case b.Error != "" && b.Copied == 0:
		return fmt.Sprintf("The traffic of %q cannot be copied: %s", b.Queue, b.Error)
	case b.Error != "":
		return fmt.Sprintf("The copy of %q ended after %d of %d messages: %s", b.Queue, b.Copied, BaselineMessages, b.Error)
	case b.Copied == 0:
		return fmt.Sprintf("Nothing arrived in %q, so nothing was compared. A copy cannot see the default exchange.", b.Queue)
	case compared == 0:
		return fmt.Sprintf("Too few of the arrivals in %q are healthy and comparable with these failures (%d copied).", b.Queue, b.Copied)
	}
	return fmt.Sprintf("Compared with %d healthy messages of %q.", compared, b.Queue)
}
