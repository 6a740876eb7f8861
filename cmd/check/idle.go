package main

import (
	"fmt"
	"os"
	"time"
)

// idleTime returns how long the machine's cores have had nothing to do, in sum. Only Linux tells; elsewhere it is 0.
func idleTime() time.Duration {
	text, err := os.ReadFile("/proc/uptime")
	if err != nil {
		return 0
	}

	var uptime, idle float64
	if _, err := fmt.Sscan(string(text), &uptime, &idle); err != nil {
		return 0
	}
	return time.Duration(idle * float64(time.Second))
}
