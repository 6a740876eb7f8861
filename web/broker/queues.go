package broker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// Lister asks a broker which queues there are.
type Lister struct {
	cfg    Config
	dialer *dial.Dialer
	host   *host
	vhost  string
}

// NewLister returns what asks cfg.ManagementURL about the virtual host of cfg.URL; without that
// address it knows no more than Partitions. Only what says how to reach the broker is used of cfg.
// It asks nothing yet.
func NewLister(cfg Config) (*Lister, error) {
	d, err := newDialer(cfg)
	if err != nil {
		return nil, err
	}
	l := &Lister{cfg: cfg, dialer: d, vhost: d.VHost()}
	if l.host, err = hostOf(cfg); err != nil {
		return nil, err
	}
	return l, nil
}

// MostQueues is how many queues List returns at most: a page of the management API.
const MostQueues = 500

// List returns the queues whose names hold a text, at most [MostQueues], by name. Its errors are
// plain sentences without credentials.
func (l *Lister) List(ctx context.Context, name string) (source.Queues, error) {
	if l.Management(ctx) != nil {
		return source.Queues{VHost: l.vhost, Unlisted: true}, nil
	}
	query := url.Values{}
	if name != "" {
		query.Set("name", name)
	}
	list, err := l.list(ctx, query)
	l.addDeadLetterQueues(ctx, &list, name != "")
	return list, err
}

// Match is as List, of the queues whose whole names are as a pattern says: * stands for any
// characters, ? for one. Queues that belong to one connection alone are left out.
func (l *Lister) Match(ctx context.Context, pattern string) (source.Queues, error) {
	// The broker takes ? for an octet, and upper case for lower: it may find too many.
	exact, err := compilePattern(pattern)
	if err != nil {
		return source.Queues{}, err
	}
	wide := strings.NewReplacer(`\*`, ".*", `\?`, ".{1,4}").Replace(regexp.QuoteMeta(pattern))
	list, err := l.list(ctx, url.Values{"name": {"^" + wide + "$"}, "use_regex": {"true"}})
	all := len(list.List)
	list.List = slices.DeleteFunc(list.List, func(q source.Queue) bool {
		return q.Exclusive || !exact.MatchString(q.Name)
	})
	list.Matching -= all - len(list.List)
	return list, err
}

func compilePattern(pattern string) (*regexp.Regexp, error) {
	literal := strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern))
	return regexp.Compile("^(?s:" + literal + ")$")
}

func (l *Lister) list(ctx context.Context, query url.Values) (source.Queues, error) {
	if err := l.Management(ctx); err != nil {
		return source.Queues{}, fmt.Errorf("the queues cannot be listed without the management API: %w", err)
	}
	query.Set("page", "1")
	query.Set("page_size", strconv.Itoa(MostQueues))
	query.Set("sort", "name")
	query.Set("columns", queueColumns)
	var answer queuePage
	missing := fmt.Sprintf("vhost %q", l.vhost)
	if err := l.api().Get(ctx, query, &answer, missing, "queues", l.vhost); err != nil {
		return source.Queues{}, err
	}
	l.addTotals(ctx, &answer, false, query, "queues", l.vhost)
	policies := l.api().Policies(ctx, l.vhost)
	list := source.Queues{VHost: l.vhost, Matching: answer.Filtered, Total: answer.Total}
	for _, one := range answer.Items {
		if one.IsPrivate() {
			list.Matching--
			list.Total--
			continue
		}
		list.List = append(list.List, one.Describe(policies))
	}
	slices.SortFunc(list.List, func(a, b source.Queue) int { return cmp.Compare(a.Name, b.Name) })
	return list, nil
}

type queuePage struct {
	Filtered int                `json:"filtered_count"`
	Total    int                `json:"total_count"`
	Items    []management.Queue `json:"items"`
}

// addTotals fills in the depths that the answer to a query lacks, or with all replaces every depth.
func (l *Lister) addTotals(ctx context.Context, p *queuePage, all bool, query url.Values, path ...string) {
	if !all && !slices.ContainsFunc(p.Items, func(q management.Queue) bool { return q.Ready == nil }) {
		return
	}
	var totals queuePage
	var answer any = &totals
	if !query.Has("page") {
		answer = &totals.Items
	}
	if l.api().Get(ctx, management.WithTotals(query), answer, "the queues", path...) != nil {
		return
	}
	byName := map[[2]string]*management.Queue{}
	for i, q := range totals.Items {
		byName[[2]string{q.VHost, q.Name}] = &totals.Items[i]
	}
	for i := range p.Items {
		q := &p.Items[i]
		if total := byName[[2]string{q.VHost, q.Name}]; total != nil && total.Ready != nil && (all || q.Ready == nil) {
			q.Ready, q.Unacknowledged = total.Ready, total.Unacknowledged
			q.Totals = total.Totals
		}
	}
}

// Queue returns one queue by its whole name. Its errors are as those of List.
func (l *Lister) Queue(ctx context.Context, name string) (source.Queue, error) {
	answer := management.Queue{Name: name}
	if l.Management(ctx) != nil {
		return answer.Describe(nil), nil
	}
	missing := fmt.Sprintf("queue %q in vhost %q", name, l.vhost)
	err := l.api().Get(ctx, url.Values{"columns": {queueColumns}}, &answer, missing, "queues", l.vhost, name)
	if err != nil {
		return source.Queue{}, err
	}
	return answer.Describe(l.api().Policies(ctx, l.vhost)), nil
}

// Lacks reports whether the broker says over AMQP that it has no queue of this name.
func (l *Lister) Lacks(ctx context.Context, name string) bool {
	conn, _, end, err := dialBriefly(ctx, l.cfg)
	if err != nil {
		return false
	}
	defer end()
	ch, err := channels.Open(conn)
	if err == nil {
		_, err = ch.QueueDeclarePassive(name, false, false, false, false, nil)
	}
	reply, ok := errors.AsType[*amqp.Error](err)
	return ok && reply.Code == amqp.NotFound
}

// queueColumns are what is asked for of a queue: all of it would be several times as long.
const queueColumns = "name,type,state,exclusive,auto_delete,policy,consumers,messages_ready,messages_unacknowledged," +
	"arguments,effective_policy_definition,message_stats.publish_details.rate,message_stats.deliver_get_details.rate," +
	"message_stats.ack_details.rate,message_stats.deliver_no_ack_details.rate,message_stats.get_no_ack_details.rate," +
	"message_stats.get_details.rate,message_stats.get_empty_details.rate,message_stats.get,message_stats.get_no_ack," +
	"head_message_timestamp,messages"
