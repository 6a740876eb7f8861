package supervisor

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

const (
	// mostOffered is how many queues of each kind a search names at a time. Each costs requests to the broker.
	mostOffered = 64
	// checksAtOnce is how many connections check queues side by side.
	checksAtOnce = 4
	// permissionAge is how long a permission is cached. RabbitMQ logs an error for each one that has to be tried.
	permissionAge = 5 * time.Minute
	// obstacleAge is how long the check of a queue itself overrules a listing, whose statistics lag.
	obstacleAge = 30 * time.Second
)

// queueKey is a virtual host and a queue's name.
type queueKey [2]string

func keyOf(q *source.DeadLetterQueue) queueKey { return queueKey{q.VHost, q.Name} }

// queueCache has a value for each queue, until it expires. It is safe for concurrent use.
type queueCache[T any] struct {
	mu      sync.Mutex
	entries map[queueKey]cached[T]
}

type cached[T any] struct {
	value   T
	expires time.Time
}

func (c *queueCache[T]) get(key queueKey) (value T, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if entry := c.entries[key]; time.Now().Before(entry.expires) {
		return entry.value, true
	}
	return value, false
}

func (c *queueCache[T]) put(key queueKey, value T, age time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil {
		c.entries = map[queueKey]cached[T]{}
	}

	now := time.Now()
	for other, entry := range c.entries {
		if now.After(entry.expires) {
			delete(c.entries, other)
		}
	}
	c.entries[key] = cached[T]{value, now.Add(age)}
}

func (p *picker) Unopened(ctx context.Context, waiting []source.DeadLetterQueue, checkEach bool) (u source.Unopened, err error) {
	var named []source.DeadLetterQueue
	room := map[bool]int{true: mostOffered, false: mostOffered} // by whether the listing shows no obstacle
	for _, q := range waiting {
		free := q.Obstacle.Reason == ""
		allowed, known := p.permissions.get(keyOf(&q))
		switch {
		case q.Exclusive || (known && !allowed):
			u.Closed++
		case room[free] == 0:
			u.Unchecked++
		default:
			room[free]--
			named = append(named, q)
		}
	}

	permitted, err := p.permitted(ctx, named)
	if err != nil {
		return source.Unopened{}, err
	}
	u.Closed += len(named) - len(permitted)
	if checkEach {
		p.check(ctx, permitted)
	}

	var recent []source.DeadLetterQueue // these come first, since the user may just have chosen them
	for _, q := range permitted {
		found, _ := p.obstacles.get(keyOf(&q))
		switch {
		case found.Reason != "":
			q.Obstacle = found
			recent = append(recent, q)
		case q.Obstacle.Reason != "":
			u.Asking = append(u.Asking, q)
		default:
			u.Free = append(u.Free, q)
		}
	}
	u.Asking = append(recent, u.Asking...)
	return u, ctx.Err()
}

// permitted returns those of the queues that the broker's user may read.
func (p *picker) permitted(ctx context.Context, queues []source.DeadLetterQueue) ([]source.DeadLetterQueue, error) {
	allowed := map[queueKey]bool{}
	unknown := map[string][]string{} // by virtual host
	for _, q := range queues {
		var known bool
		if allowed[keyOf(&q)], known = p.permissions.get(keyOf(&q)); !known {
			unknown[q.VHost] = append(unknown[q.VHost], q.Name)
		}
	}

	for vhost, names := range unknown {
		answers, err := p.mayRead(ctx, vhost, names)
		if err != nil {
			return nil, err
		}
		for name, may := range answers {
			allowed[queueKey{vhost, name}] = may
			p.permissions.put(queueKey{vhost, name}, may, permissionAge)
		}
	}
	return slices.DeleteFunc(slices.Clone(queues), func(q source.DeadLetterQueue) bool { return !allowed[keyOf(&q)] }), nil
}

func (p *picker) mayRead(ctx context.Context, vhost string, queues []string) (map[string]bool, error) {
	cfg, err := p.in(vhost)
	if err != nil {
		return nil, err
	}
	lister, err := broker.NewLister(cfg)
	if err != nil {
		return nil, err
	}
	return lister.MayRead(ctx, queues)
}

// check sets the Obstacle of each queue for which the listing shows none.
func (p *picker) check(ctx context.Context, queues []source.DeadLetterQueue) {
	var checking sync.WaitGroup
	slots := make(chan struct{}, checksAtOnce)
	for i := range queues {
		q := &queues[i]
		if q.Obstacle.Reason != "" {
			continue
		}

		slots <- struct{}{}
		checking.Go(func() {
			defer func() { <-slots }()
			q.Obstacle = broker.CheckUnasked(ctx, p.readingOnce(q, nil), q.Queue)
			if ctx.Err() == nil && p.SourceOf(q.VHost, q.Name) == "" { // after a double click, the consumer is our own
				p.obstacles.put(keyOf(q), q.Obstacle, obstacleAge)
			}
		})
	}
	checking.Wait()
}

// readingOnce is the configuration of Read all, for a queue of the listing.
func (p *picker) readingOnce(q *source.DeadLetterQueue, shared *broker.SharedConnection) broker.Config {
	cfg := p.base.ReadingWhole(q.Queue, shared)
	if p.everyVHost {
		cfg.VHost = q.VHost
	}
	return cfg
}

func (p *picker) ReadOnce(ctx context.Context, chosen []source.DeadLetterQueue) error {
	if len(chosen) > mostOffered {
		return fmt.Errorf("at most %d queues can be chosen at a time", mostOffered)
	}
	chosen, err := p.permitted(ctx, chosen)
	if err != nil {
		return err
	}
	p.check(ctx, chosen)

	for _, q := range chosen {
		if q.Obstacle.Reason != "" {
			continue
		}
		if err := p.startOnce(&q); err != nil {
			return fmt.Errorf("%q and the queues after it were not read: %w", q.Name, err)
		}
	}
	return ctx.Err()
}

// startOnce does nothing if the queue has a source, as after a double click.
func (p *picker) startOnce(q *source.DeadLetterQueue) error {
	cfg := p.readingOnce(q, p.shared)
	spec := Spec{Broker: &cfg}
	if q.HoldsDeadLetters {
		spec.rule = copyRule(cfg)
	}
	if cfg.Mode == source.Stream { // it has no end
		spec.For = cfg.Hold
		spec.whileShown = p.whileShown
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if p.SourceOf(q.VHost, q.Name) != "" {
		return nil
	}
	name, err := p.supervisor.Start(endsWhenDeleted(spec))
	if err != nil {
		return err
	}
	p.searched = append(p.searched, name)
	p.supervisor.cfg.Logger.Info("a source was opened for a search", "source", name, "mode", cfg.Mode)
	return nil
}
