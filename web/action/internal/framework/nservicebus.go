package framework

import (
	"time"
)

// nServiceBusDelay assumes the default: 10 seconds longer before each delayed retry.
func nServiceBusDelay(m Message) time.Duration {
	n := time.Duration(m.count("NServiceBus.Retries")) // #nosec G115 -- small
	return 5 * n * (n + 1) * time.Second
}
