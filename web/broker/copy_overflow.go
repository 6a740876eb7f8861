package broker

// The temporary queue drops its oldest messages without a word, and the statistics tell that only seconds later, when a
// command may have ended. But all that it held when it was full is either still ready or has arrived since. So the
// copy of an exchange, or of all traffic, is also counted whenever a tenth of its limit has arrived, and at its end.

// countEvery returns after how many deliveries the queue is counted. 0 leaves that to the clock.
func (cfg *Config) countEvery() uint64 {
	const fewest = 100
	if cfg.Exchange == "" && !cfg.AllTraffic {
		return 0
	}
	return unsigned(max(cfg.CopyMaxLength/10, fewest))
}

// judgeBacklog notes a loss if the queue may have been full since it was last counted. It does nothing for nil.
func (k *copier) judgeBacklog(ready uint64) {
	if k == nil || k.cfg.countEvery() == 0 {
		return
	}

	arrived := k.s.sink.arrived.Load()
	since := excess(arrived, k.arrivedAtCount.Swap(arrived)) + unsigned(k.cfg.Prefetch) // the count can overtake those
	limit := unsigned(k.cfg.CopyMaxLength)
	if ready >= limit/2 && ready+since >= limit { // a copy that keeps up can get any number between two counts
		k.s.c.status.overflowed()
	}
}

func (t *tracker) overflowed() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.copyLostAt = t.c.now()
}
