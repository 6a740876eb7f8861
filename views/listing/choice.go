package listing

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// choiceScope changes with the queue and the filter, which ends a choice. The page, the order, the columns and the open
// message leave it alone.
func (p Page) choiceScope() string {
	s := p.Links.State
	clock := ""
	if !s.From.IsZero() || !s.To.IsZero() {
		clock = s.ClockPath()
	}

	scope := fmt.Appendf(nil, "%q %q %q %q %q %d %d %t %t",
		p.Bar.Run, p.Links.Source, s.Q, s.Cause, clock, s.From.UnixMilli(), s.To.UnixMilli(), s.Left, s.Damaged)
	sum := sha256.Sum256(scope)
	return hex.EncodeToString(sum[:8])
}
