package framework

import (
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// rascalResets removes recovery because it has the order to reject the message without running the handler.
func rascalResets(m Message) []headeredit.Edit {
	return m.nested(headeredit.Unset, "rascal", "recovery", "error")
}
