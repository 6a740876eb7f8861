package framework

import (
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

func laravelResets(m Message) []headeredit.Edit {
	return m.nested(headeredit.Reset, "laravel", "attempts")
}
