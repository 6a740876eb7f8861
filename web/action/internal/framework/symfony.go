package framework

import (
	"bytes"
	"regexp"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

func symfony() Framework { return Framework{Reencodes: true, ResetBody: resetSymfony} }

func resetSymfony(f *query.Failure, out *Content) {
	switch body, exact := f.ResetBody(out.Body); {
	case !exact:
		out.note("warning: Symfony's stamps cannot be removed from the body exactly, so Symfony discards the message if it fails again")
	case !bytes.Equal(body, out.Body):
		out.Body = body
		out.Header = headeredit.WithBodySize(out.Header, len(body))
		out.note("remove the stamps of the failure from the body")
	}
}

// symfonyDelay reads the name of a delay queue, which is gone soon after its use. A message records only its last
// delay, and by default each is twice as long as the one before.
func symfonyDelay(queue string) time.Duration {
	found := regexp.MustCompile(`^delay_.*_(\d{1,9})_retry$`).FindStringSubmatch(queue)
	if found == nil {
		return 0
	}
	ms, _ := strconv.Atoi(found[1])
	return 2 * time.Duration(ms) * time.Millisecond
}
