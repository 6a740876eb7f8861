package acting

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// Describe fills in the page on which an action is chosen for the matches of a filter, in all sources that can be acted on.
func Describe(ctx context.Context, req *params.Request, c *actions.Choice) (err error) {
	q := req.Query
	c.Filter = req.Q
	if !q.From.IsZero() || !q.To.IsZero() {
		c.Filter = q.FilterWithRange().String()
	}
	q.Order = nil
	var last sources.View // of those with matches
	for _, v := range Sources(req.View) {
		if q.Filter, err = query.Compile(query.Conjoin(req.Query.Filter.String(), actionable(v.Status()))); err != nil {
			return err
		}

		c.Incomplete = c.Incomplete || (lacksMessages(v) && !onlyCopied(v.Status()))
		n, _, err := v.Count(ctx, q, 10*time.Second)
		if err != nil {
			return err
		}
		if n.Matched == 0 && c.Queue != "" {
			continue
		}
		if c.Refusal != "" && (c.Matches == 0 || !c.Command.Withheld) {
			if c.Command.Withheld, err = v.ReadsWithheld(ctx, req.Query, n.Damaged > 0); err != nil {
				return err
			}
		}

		c.Queue = v.Status().Name
		c.QueueQualifier = v.Qualifier()
		if c.Matches == 0 || !last.Skips() { // a command that names such a queue would send its copies too
			last = v
		}
		if n.Matched > 0 {
			name, _ := v.Single()
			c.Command.VHosts = append(c.Command.VHosts, chosenVHost(v.Status()))
			c.Matches = c.Matches + n.Matched
			c.QueueNames = append(c.QueueNames, c.Queue)
			c.Elsewhere = append(c.Elsewhere, name)
		}
	}
	if len(c.QueueNames) < 2 {
		c.Elsewhere = nil
	}
	if c.Queue == "" {
		return nil
	}
	if c.Matches == 0 {
		c.Command.VHosts = []string{chosenVHost(last.Status())}
	}
	c.Command.Filter, c.Command.Obstacle = last.PortableFilter(req.Query)
	if d := q.Dialect; d != nil && d != sources.DialectAt(last.Broker().Product) {
		c.Command.Dialect = d.Name()
	}
	return nil
}

// DescribeChosen is Describe for the messages that the fields m name.
func DescribeChosen(ctx context.Context, all sources.View, values []string, c *actions.Choice) error {
	if ref, ok := params.ParseRef(values[0]); ok && len(values) == 1 { // its errors offer what a link's do
		m, err := all.Resolve(ctx, ref)
		if err != nil {
			return err
		}
		if ref.MayBeAnother(m) {
			c.Notice = kit.MayBeAnother
		}
	}

	chosen, err := resolveChoice(ctx, all, values)
	if err != nil {
		return err
	}

	c.Queue = chosen.view.Status().Name
	c.QueueQualifier = chosen.view.Qualifier()
	c.Matches = uint64(len(chosen.inQueue))
	c.Chosen = values
	c.Command.Obstacle = "$seq"
	if len(chosen.inQueue) == 1 {
		c.OnlySeq = chosen.inQueue[0].Seq()
	}
	return nil
}

func chosenVHost(s source.Status) string {
	if s.VHostChosen {
		return s.VHost
	}
	return ""
}
