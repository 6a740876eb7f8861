package main

import (
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// storedAction is an action in a journal of faf471e. Message i of each queue had the id, the body
// and the header "i" with the value i, as [actingOn.put] publishes it.
type storedAction struct {
	journal, id, verb, queue string
	outcome                  string
	details                  []string // further lines of its description
	from, to                 int      // its originals are the messages from to to-1
}

func storedActions() []storedAction {
	return []storedAction{
		{"journal", "20261227-102647-stz3", "delete", "deleted", "5 of 5 done, 2 restored",
			[]string{"Messages: i < 5", "5 messages deleted.", "2 messages restored."}, 0, 5},
		{"journal", "20261227-102648-awmr", "move", "moved", "4 of 4 done",
			[]string{"Messages: i >= 6", `Target: "target"`, "4 messages moved."}, 6, 10},
		{"journal", "20261227-102649-aluz", "redrive", "redriven", "3 of 3 done",
			[]string{`set header retries to int32 "0"`, "3 messages redriven."}, 0, 3},
		{"journal", "20261227-102649-2nxf", "move", "continued", "10 of 30 done",
			[]string{`Target: "target2"`}, 0, 30},
		{"journal", "20261227-102653-6p5x", "move", "continued", "20 of 20 done",
			[]string{"Continues: 20261227-102649-2nxf", "20 messages moved."}, 10, 30},
		{"journal-interrupted", "20261227-102654-x5ot", "move", "killed", "10 of 30 done, not finished",
			[]string{`Target: "target3"`}, 0, 30},
	}
}

func TestRelease_JournalsOpenWhole(t *testing.T) {
	t.Parallel()
	dir := storedBy(t, "faf471e")
	before := contentsOf(t, dir)
	originals := map[string]int{}
	for _, want := range storedActions() {
		journal := filepath.Join(dir, want.journal)
		originals[journal] += want.to - want.from

		_, row, _ := strings.Cut(asked(t, "", "journal", "--journal", journal), "\n"+want.id)
		row, _, _ = strings.Cut(row, "\n")
		wantSaid(t, row, " "+want.verb+" ", " "+want.queue+" ", " "+want.outcome+" ")

		description := asked(t, "", "journal", want.id, "--journal", journal)
		wantSaid(t, description, fmt.Sprintf(`Queue: %q in vhost "release-faf471e"`, want.queue), "Outcome: "+want.outcome+"\n")
		wantSaid(t, description, want.details...)

		action := filepath.Join(journal, want.id)
		got, stored := exportOf(t, action), readJSONL(t, action, "originals.jsonl")
		if len(got) != want.to-want.from || !reflect.DeepEqual(got, stored) {
			t.Errorf("%s has the originals %q, want %q", want.id, got, stored)
		}
		filter := fmt.Sprintf("i >= %d AND i < %d AND $routing_key = %s", want.from, want.to, want.queue)
		if got := asked(t, "", "query", action, "--q", filter, "--count"); got != fmt.Sprintln(want.to-want.from) {
			t.Errorf("%s: %s matches %s, want %d", want.id, filter, got, want.to-want.from)
		}
	}
	for journal, want := range originals {
		if got := asked(t, "", "query", journal, "--count"); got != fmt.Sprintln(want) {
			t.Errorf("%s has %s originals, want %d", journal, got, want)
		}
	}
	if !maps.Equal(before, contentsOf(t, dir)) {
		t.Error("reading has changed the files")
	}
}

// The broker has another address than the one in the journals.
func TestNodeReleasedJournalsAreRestored(t *testing.T) {
	t.Parallel()
	a := inReleaseVHost(t, "release-faf471e")
	dir := storedBy(t, "faf471e")
	actions := storedActions()
	for _, tt := range []struct {
		action   storedAction
		from, to int
	}{
		{actions[0], 2, 5}, // the release has restored the first two
		{actions[1], 6, 10},
		{actions[2], 0, 3},   // without the edits of the redrive
		{actions[4], 10, 30}, // without the messages of the action that it continued
		{actions[3], 0, 10},
		{actions[5], 0, 10}, // the other 20 never left the queue
	} {
		a.journal = filepath.Join(dir, tt.action.journal)
		a.queue(tt.action.queue, nil)
		a.act(exitUsage, "restore", tt.action.id, "Nothing tells whether that is the same broker.", "--same-broker", "Nothing was changed.")
		a.act(exitOK, "restore", tt.action.id+"|--same-broker", fmt.Sprint(tt.to-tt.from, " messages restored."))
		a.act(exitOK, "restore", tt.action.id, "There is nothing to restore.")
		for _, d := range a.expect(tt.action.queue, numbers(tt.from, tt.to)) {
			i, isInt32 := d.Headers["i"].(int32)
			if !isInt32 || fmt.Sprint(i) != string(d.Body) || d.MessageId != string(d.Body) ||
				len(d.Headers) != 1 || d.DeliveryMode != amqp.Persistent {
				t.Errorf("%s restored %+v, want the original of message %s", tt.action.id, d, d.Body)
			}
		}
	}
}

// The release redrove 30 messages, and its target was unbound meanwhile. It recorded three of them as lost.
func TestNodeReleasedLostMessagesAreRestored(t *testing.T) {
	t.Parallel()
	const id = "20261231-222255-adbu"
	p := openStoredPlan(t, "694f3ea", "journal-lost")
	p.queue("q", nil)
	p.wantOutcome("q", "30 of 30 done")
	if got, stored := exportOf(t, p.journal), readJSONL(t, filepath.Join(p.journal, id), "originals.jsonl"); len(got) != 30 || !reflect.DeepEqual(got, stored) {
		t.Errorf("the originals are %q, want the 30 of %q", got, stored)
	}

	p.act(exitOK, "restore", id+".lost", "3 messages restored.")
	p.expect("q", numbers(12, 15))
	p.act(exitOK, "restore", id+".lost", "There is nothing to restore.")
	p.act(exitOK, "restore", id, "27 messages restored.")
	p.expect("q", numbers(0, 12)+" "+numbers(15, 30))
}

// inReleaseVHost creates the virtual host that the stored journals name, because restore refuses any other.
func inReleaseVHost(t *testing.T, vhost string) *actingOn {
	t.Helper()
	node := sharedNode.Node(t)
	node.Do(t, http.MethodPut, "vhosts/"+vhost, struct{}{})
	t.Cleanup(func() { node.Do(t, http.MethodDelete, "vhosts/"+vhost, nil) })
	node.Do(t, http.MethodPut, "permissions/"+vhost+"/"+rabbittest.Username,
		map[string]string{"configure": ".*", "write": ".*", "read": ".*"})
	p := &publishing{url: node.URL(vhost), management: node.ManagementURL()}
	conn, err := amqp.Dial(p.url)
	noError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	p.ch, err = conn.Channel()
	noError(t, err)
	return &actingOn{publishing: p, t: t, node: node, vhost: vhost}
}
