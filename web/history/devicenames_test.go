package history

import (
	"path/filepath"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestLocateAvoidsWindowsDevices(t *testing.T) {
	root := t.TempDir()
	origin := func(queue string) Origin { return Origin{Nodes: []string{"h:5672"}, VHost: "/", Queue: queue} }

	for _, step := range []struct{ goos, queue, want string }{
		{"windows", "aux", "_aux"},
		{"windows", "COM1.dlq", "_COM1.dlq"},
		{"windows", "auxiliary", "auxiliary"},
		{"linux", "con.dlq", "con.dlq"},
		// Existing directories keep their names.
		{"windows", "con.dlq", "con.dlq"},
		{"windows", "aux", "_aux"},
		{"linux", "aux", "_aux"},
		// Another queue has the escaped name.
		{"windows", "_nul", "_nul"},
		{"windows", "nul", origin("nul").Qualify("_nul")},
	} {
		cfg := as(source.Peek, 0)
		cfg.Source.Origin = origin(step.queue)

		dir, _ := locateOn(step.goos, root, step.queue, cfg.Source.Origin)
		if dir != step.want {
			t.Fatalf("%+v: got %s", step, dir)
		}
		start(t, filepath.Join(root, dir), cfg).end(t)
	}
}
