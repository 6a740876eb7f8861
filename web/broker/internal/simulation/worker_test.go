package simulation

import "time"

// simWorker is an application that works on one message at a time. Its methods need the broker's mu.
type simWorker struct {
	simConsumer
	broker  *simBroker
	job     time.Duration
	polls   bool
	since   time.Time
	pending []*simMessage
	left    bool
}

const (
	simStuck     = time.Hour // as the length of a job
	simPollEvery = time.Second
)

func (b *simBroker) newWorker(prefetch int, job time.Duration) *simWorker {
	w := &simWorker{broker: b, job: job, since: time.Now()}
	w.simConsumer = simConsumer{tag: "worker", queue: b.queue, prefetch: prefetch, deliver: w.receive}
	return w
}

// inStatistics reports whether the statistics must show it by now. A poller takes longer, to differ from a person.
func (w *simWorker) inStatistics() bool {
	if w.polls {
		return time.Since(w.since) > simStatisticsLag
	}
	return time.Since(w.since) > 2*simStatisticsInterval
}

func (w *simWorker) receive(m *simMessage) {
	m.worked = true
	w.broker.traceDelivery(m)
	w.pending = append(w.pending, m)
	if len(w.pending) == 1 {
		w.broker.after(w.job, w.finish)
	}
}

func (w *simWorker) finish() {
	if w.left {
		return
	}
	if len(w.pending) > 0 { // unless finishAll came first
		w.pending[0].ack()
		w.pending = w.pending[1:]
	}

	if len(w.pending) > 0 {
		w.broker.after(w.job, w.finish)
	} else if w.polls {
		w.poll()
	}
}

// finishAll takes no time.
func (w *simWorker) finishAll() {
	for _, m := range w.pending {
		m.ack()
	}
	w.pending = nil
}

func (w *simWorker) poll() {
	if w.left {
		return
	}
	for len(w.queue.ready) > 0 && w.hasCredit() {
		w.queue.count("get", "deliver_get")
		w.receive(w.take())
	}

	if len(w.pending) == 0 {
		w.queue.count("get_empty")
		w.broker.after(simPollEvery, w.poll)
	}
}

func (w *simWorker) leave() {
	w.left = true
	w.unsubscribe()
	for _, m := range w.pending {
		m.requeue()
	}
}
