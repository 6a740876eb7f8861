package main

import "fmt"

// How to get the bodies that a command has written in part, by where it read them.
const (
	exportQueueHint  = "headerglass export URL QUEUE -o FILE gets whole bodies from the queue"
	explorerBodyHint = "the explorer sends no more; " + exportQueueHint + ", and headerglass export DIR -o FILE from a history"
	brokerBodyHint   = "headerglass reads at most 1GiB of a body, so get larger ones with another client"
)

// fileBodyHint is that hint for files and histories. largest is the whole size of the largest such body.
func (f *inputFlags) fileBodyHint(largest uint64) string {
	const mebibyte = 1 << 20
	if largest <= uint64(max(f.BodyLimit, 0)) {
		return "the source has no more; " + exportQueueHint
	}

	return fmt.Sprintf("add --body-limit %dMiB; if the source has no more, %s", (largest-1)/mebibyte+1, exportQueueHint)
}

func (c *queryCmd) bodyHint(largest uint64) string {
	switch {
	case c.Server != "":
		return explorerBodyHint
	case c.named() > 0:
		return brokerBodyHint
	}
	return c.fileBodyHint(largest)
}
