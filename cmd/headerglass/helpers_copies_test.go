package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// leftOfCopies lists the queues and exchanges of copies.
func leftOfCopies(t *testing.T, n *rabbittest.Node, vhost string) string {
	var left []string
	for _, kind := range []string{"queues", "exchanges"} {
		var listed []struct{ Name string }
		noError(t, n.API(http.MethodGet, kind+"/"+vhost+"?disable_stats=true&columns=name", nil, &listed))
		for _, one := range listed {
			if isCopyName(one.Name) {
				left = append(left, one.Name)
			}
		}
	}
	return strings.Join(left, " ")
}
