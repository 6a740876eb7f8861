package main

import (
	"net/http"
	"strings"
	"testing"
)

func TestAdviceFitsTheCommand(t *testing.T) {
	t.Parallel()
	address, _ := brokerWithOneDeadLetter(t)
	file := writeFile(t, t.TempDir()+"/dead.jsonl", asked(t, "", "export", "--amqp", address, "--queue", "orders.dlq", "-o", "-"))
	serve := []string{"--amqp", address, "--queue", "orders.dlq", "--management", "off"}

	for _, tc := range []struct {
		args            []string
		actions, queues string
	}{
		{[]string{"demo", "--allow-host", "h"}, "demo without --single, --allow-host,", ""},
		{[]string{"demo", "--single"}, "demo without --single,", "demo without --single."},
		{[]string{"replay", file}, "headerglass URL --allow-actions.", "with headerglass URL."},
		{serve, "with --allow-actions.", "with --management URL."},
		{append([]string{"--allow-host", "h"}, serve...), "with --allow-actions, a login and --operator NAME.", ""},
	} {
		explorer := startChild(t, nil, append(tc.args, "--listen", "127.0.0.1:0")...)
		wantSaid(t, string(get(t, explorer.site+"/api/actions", http.StatusForbidden)), tc.actions)
		wantSaid(t, string(get(t, explorer.site+"/m/1/send", http.StatusForbidden)), strings.Replace(tc.actions, "actions", "send", 1))
		if tc.queues != "" {
			wantSaid(t, string(get(t, explorer.site+"/queues", http.StatusNotFound)), tc.queues)
		}
		explorer.end(t)
	}

	advised := startChild(t, nil, "demo", "--listen", "127.0.0.1:0")
	get(t, advised.site+"/api/actions", http.StatusOK)
	get(t, advised.site+"/queues", http.StatusOK)
}
