package acting

import (
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

func TestOnlyMessagesLastSeenInTheQueueCanBeChosen(t *testing.T) {
	passAt := time.Unix(1_780_000_000, 5e8)
	stored := archive.New(archive.Config{})
	writer := stored.Writer()
	for _, received := range []time.Time{passAt.Add(-time.Millisecond), passAt.Add(time.Millisecond)} {
		for _, tag := range []string{"", source.CopyConsumerTag + " 1", archive.TraceConsumerTag} {
			writer.Begin(&wire.Delivery{ConsumerTag: []byte(tag), Header: wire.AppendContentHeaderPayload(nil, 0)}, received)
			writer.Commit()
		}
	}

	all := []string{"1", "2", "3", "4", "5", "6"}
	polled := func(end source.PassEnd) source.Status {
		return source.Status{Mode: source.Copy, Adaptive: true, Following: &source.Following{}, Pass: source.Pass{End: end, At: passAt}}
	}
	for name, c := range map[string]struct {
		status source.Status
		want   []string
	}{
		"held":               {source.Status{}, all},
		"held, but shared":   {source.Status{Consumers: 1}, []string{"1", "4"}},
		"unused":             {source.Status{Following: &source.Following{}}, []string{"1", "2", "4", "5"}},
		"in use":             {polled(""), []string{"1", "4"}},
		"in use, half read":  {polled(source.PassWindow), []string{"1", "4"}},
		"in use, fully read": {polled(source.PassWhole), all[:4]},
	} {
		set, err := sources.NewPrivate([]sources.Source{{Name: "q", Archive: stored, Status: func() source.Status { return c.status }}}, 0)
		if err != nil {
			t.Fatal(err)
		}

		got := slices.DeleteFunc(slices.Clone(all), func(seq string) bool {
			chosen, err := ticked(set.View(), []string{seq})
			return err != nil || chosen.Len() == 0
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
