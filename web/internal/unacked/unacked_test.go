package unacked

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// walkingChannel counts what RabbitMQ walks to find the acknowledged deliveries.
type walkingChannel struct {
	Channel
	unsettled     []uint64
	subscriptions int
	walked        *int
	awaited       int
}

func (c *walkingChannel) Ack(tag uint64, multiple bool) error {
	i, _ := slices.BinarySearch(c.unsettled, tag)
	*c.walked += i + 1
	if multiple {
		c.unsettled = c.unsettled[i+1:]
	} else {
		c.unsettled = slices.Delete(c.unsettled, i, i+1)
	}
	return nil
}

func (c *walkingChannel) RequeueThrough(tag uint64, _ int) error { return c.Ack(tag, true) }

func (c *walkingChannel) AwaitAcks(n int) error {
	c.awaited += n
	return nil
}

func (*walkingChannel) CancelNoWait(string) error { return nil }
func (*walkingChannel) Ping() error               { return nil }
func (*walkingChannel) Subscribe(string) error    { return nil }
func (*walkingChannel) Cancel(string) error       { return nil }

// settle lays out n deliveries and acknowledges the chosen ones.
func settle(t *testing.T, kind Kind, n, spare int, chosen func(i int) bool, prepare ...func(*Set)) (channels []*walkingChannel, walked int) {
	t.Helper()
	ch := &walkingChannel{walked: &walked}
	set, layout := NewSet(kind, ch), NewLayout(kind, n, spare)
	channels = append(channels, ch)
	var numbers []uint64
	for held := 0; held < n; {
		prefetch, newChannel := layout.Next(held, held-len(numbers))
		if newChannel {
			ch = &walkingChannel{walked: &walked}
			channels = append(channels, ch)
			set.Extend(ch)
		}
		prefetch = min(prefetch, n-held)
		for range prefetch {
			held++
			ch.unsettled = append(ch.unsettled, uint64(len(ch.unsettled)+1))
			if chosen(held) {
				numbers = append(numbers, uint64(held)) // #nosec G115 -- a count
			}
		}
		ch.subscriptions++
		set.Add("tag", prefetch, false)
	}
	for _, f := range prepare {
		f(set)
	}
	if err := set.Ack(numbers); err != nil {
		t.Fatal(err)
	}
	left := set.Requeued()
	for _, ch := range channels {
		left += len(ch.unsettled)
	}
	if left != n-len(numbers) {
		t.Errorf("%d are unsettled, want %d", left, n-len(numbers))
	}
	return channels, walked
}

func TestSettlingIsLinear(t *testing.T) {
	testtier.Long(t)
	const n = 100_000
	random := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- a selection
	for name, chosen := range map[string]func(int) bool{
		"a fifth":  func(int) bool { return random.IntN(5) == 0 },
		"a half":   func(int) bool { return random.IntN(2) == 0 },
		"the tail": func(i int) bool { return i > n-3000 },
	} {
		if _, walked := settle(t, Quorum, n, 2043, chosen); walked > 600*n {
			t.Errorf("%s, on many channels: %d steps for each message, want at most 600", name, walked/n)
		}
		for _, kind := range []Kind{Classic, Quorum} {
			_, walked := settle(t, kind, n, 0, chosen, func(s *Set) {
				s.RequeueInBlocks(BlockSize(n))
				s.KeepFrom(n + 1)
			})
			if walked > 100*n {
				t.Errorf("%s, kind %d, in blocks: %d steps for each message, want at most 100", name, kind, walked/n)
			}
		}
	}
}

func TestAck_WaitsForAClassicQueueOnlyWhereItIsSlow(t *testing.T) {
	const tail = 1000
	channels, _ := settle(t, Classic, 5000, 0, func(i int) bool { return i > 5000-tail })
	if waiting := tail - channels[0].awaited; waiting > maxSlowAcks {
		t.Errorf("%d acknowledgements pile up, want at most %d", waiting, maxSlowAcks)
	}

	channels, _ = settle(t, Classic, 5000, 0, func(int) bool { return true })
	if awaited := channels[0].awaited; awaited != 0 {
		t.Errorf("%d acknowledgements in queue order were waited for, want none", awaited)
	}
}

func TestLayout_KeepsTheBrokersLimits(t *testing.T) {
	if channels, _ := settle(t, Quorum, 100_000, 20, func(i int) bool { return i%100 == 0 }); len(channels) > 21 {
		t.Errorf("%d channels, where 21 are allowed", len(channels))
	}
	channels, _ := settle(t, Quorum, 300_000, 2043, func(int) bool { return true })
	if len(channels) != 1 || channels[0].subscriptions > 27 { // the first message, the last and late ones take 5 more
		t.Errorf("%d channels, the first with %d subscriptions", len(channels), channels[0].subscriptions)
	}
}

func TestAck_RefusesWhatIsNotHeld(t *testing.T) {
	set := NewSet(Classic, &walkingChannel{unsettled: []uint64{1, 2}, walked: new(int)})
	set.Add("tag", 2, false)
	for _, numbers := range [][]uint64{{0}, {3}, {2, 2}} {
		if set.Ack(numbers) == nil {
			t.Errorf("%v was acknowledged", numbers)
		}
	}
}
