package acting

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/sources"
)

// listOfThreeSources has the queues a and b and a stream, each with two messages. It returns their checkboxes' values.
func listOfThreeSources(t *testing.T, readAt time.Time) (sources.View, []string) {
	t.Helper()
	var all []sources.Source
	for _, name := range []string{"a", "b", "stream"} {
		stored := archive.New(archive.Config{})
		writer := stored.Writer()
		for i := range 2 {
			key := fmt.Append(nil, readAt.Unix(), i)
			writer.Begin(&wire.Delivery{RoutingKey: key, Header: wire.AppendContentHeaderPayload(nil, 0)}, readAt)
			writer.Commit()
		}

		status := source.Status{Mode: source.Peek}
		if name == "stream" {
			status.Mode = source.Stream
		}
		all = append(all, sources.Source{Name: name, Archive: stored, Status: func() source.Status { return status }})
	}
	set, err := sources.NewPrivate(all, 0)
	if err != nil {
		t.Fatal(err)
	}

	view := set.View()
	var messages []archive.Message
	for _, one := range all {
		for seq := range uint64(2) {
			m, err := view.Get(sources.Key{Source: one.Name, Seq: seq + 1})
			if err != nil {
				t.Fatal(err)
			}
			messages = append(messages, m)
		}
	}

	list := listing.List{Checkboxes: true, Rows: make([]listing.Row, len(messages))}
	FillCheckboxes(view, messages, &list)
	var values []string
	for _, row := range list.Rows {
		values = append(values, row.CheckboxValue)
	}
	return view, values
}

func TestAChoiceTakesNothingButItsRows(t *testing.T) {
	readAt := time.Unix(1_780_000_000, 0)
	view, now := listOfThreeSources(t, readAt)
	_, earlier := listOfThreeSources(t, readAt.Add(-time.Second))
	if slices.Index(now, "") != 4 || now[5] != "" {
		t.Fatalf("got the values %q, want none for the two rows of the stream", now)
	}

	for name, c := range map[string]struct {
		values []string
		source string
		count  int
		err    error
	}{
		"two of a queue":          {values: []string{"", now[2], now[3], now[3]}, source: "b", count: 2},
		"one is not stored":       {values: []string{now[0], "a:9" + earlier[0][3:]}, source: "a", count: 1},
		"one number is used anew": {values: []string{earlier[0], now[1]}, source: "a", count: 1},
		"all are used anew":       {values: earlier[:2], err: errChoiceGone},
		"a closed queue":          {values: []string{"c" + now[0][1:]}, err: errChoiceGone},
		"a stream":                {values: []string{"stream" + now[0][1:]}, err: errChoiceGone},
		"no queue is named":       {values: []string{now[0][2:]}, err: errChoiceGone},
		"two queues":              {values: now[1:3], err: errChoiceSpread},
		"nothing":                 {values: []string{""}, err: errNothingChosen},
	} {
		if !isFromList(c.values) {
			t.Errorf("%s: %q are taken for plain numbers", name, c.values)
		}

		parts, err := chosenRows(t.Context(), view, c.values)
		if !errors.Is(err, c.err) {
			t.Errorf("%s: got the error %v, want %v", name, err, c.err)
		} else if err == nil && (parts[0].Source != c.source || parts[0].Chosen.Len() != c.count) {
			t.Errorf("%s: got %d of %s, want %d of %s", name, parts[0].Chosen.Len(), parts[0].Source, c.count, c.source)
		}
	}
}

func TestOnlyAMoveGoesToTheListsTarget(t *testing.T) {
	for verb, want := range map[action.Verb]string{action.Move: "parked", action.Redrive: ""} {
		r := action.Request{Verb: verb}
		if err := readOptions(&r, url.Values{"move_to": {"parked"}}); err != nil || r.To != want {
			t.Errorf("%s: got the target %q and the error %v, want %q", verb, r.To, err, want)
		}
	}
}
