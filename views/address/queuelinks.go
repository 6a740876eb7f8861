package address

import "net/url"

// DeadLetters is the overview of the dead-letter queues that hold messages, or of the empty ones.
func (l Links) DeadLetters(empty bool) string {
	if empty {
		return l.Base + PathDeadLetters + "?empty=1"
	}
	return l.Base + PathDeadLetters
}

// Queues is the page of the broker's queues.
func (l Links) Queues() string { return l.Base + PathQueues }

// QueuesIn is that page for a virtual host, with parameters as pairs of a name and a value. Empty values are left out.
func (l Links) QueuesIn(vhost string, pairs ...string) string {
	v := url.Values{}
	for pairs = append(pairs, "vhost", vhost); len(pairs) > 1; pairs = pairs[2:] {
		if pairs[1] != "" {
			v.Set(pairs[0], pairs[1])
		}
	}
	if len(v) == 0 {
		return l.Queues()
	}
	return l.Queues() + "?" + v.Encode()
}

// Unopened is the page that offers the queues which the current search leaves out.
func (l Links) Unopened() string { return l.urlOn(PathUnopened, l.State.fromStart(), OnViews) }

// OpenForSearch is the page that asks before it opens a queue, and then leads to the current search in it.
func (l Links) OpenForSearch(vhost, queue string) string {
	search := l.State.fromStart()
	search.Columns = nil
	return l.QueuesIn(vhost, "look", queue, "then", PathList+question(search.encodeOn(OnViews)))
}
