package failure

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable"
)

// readDeaths finds the root cause among the entries of x-death, which are newest first. A retry loop
// adds expirations after the rejection, so the newest rejection wins, then the newest overflow, then
// the first expiration.
func (r *Reader) readDeaths(deaths fieldtable.Value) bool {
	entries, ok := deaths.Array()
	if !ok {
		return false
	}
	var cause fieldtable.Table
	var reason []byte
	for scan := entries.Scan(); !isRejection(reason) && scan.Next(); {
		entry, ok := scan.Value().Table()
		if !ok {
			continue
		}
		if why := r.textOf(field(entry, "reason")); why != nil && (string(reason) != "maxlen" || isRejection(why)) {
			cause, reason = entry, why
		}
	}
	if reason == nil {
		return false
	}

	const (
		count = iota
		queue
		exchange
		at
		routingKeys
	)
	names := [...]string{count: "count", queue: "queue", exchange: "exchange", at: "time", routingKeys: "routing-keys"}
	var values [len(names)]fieldtable.Value
	_, _ = cause.Project(names[:], values[:]) // what precedes damage still counts

	f := &r.failure
	f.Reason, f.Attempts = reason, r.numberOf(values[count])
	f.Queue, f.Exchange = r.textOf(values[queue]), r.textOf(values[exchange])
	f.Time = r.timestampOf(values[at])
	f.TimeIsFirst = f.Attempts > 1 && !f.Time.IsZero()
	if keys, ok := values[routingKeys].Array(); ok {
		first, _ := keys.Index(0)
		f.RoutingKey = r.textOf(first)
	}
	return true
}

// readFirstDeath reads the flat headers, which survive where x-death does not, as in older streams.
func (r *Reader) readFirstDeath(reason fieldtable.Value) bool {
	f := &r.failure
	if f.Reason = r.textOf(reason); f.Reason == nil {
		return false
	}
	f.Queue, f.Exchange = r.header("x-first-death-queue"), r.header("x-first-death-exchange")
	return true
}

func (r *Reader) timestampOf(v fieldtable.Value) time.Time {
	stamp, ok := v.Timestamp()
	if !ok {
		if at := dumpedTime(r.textOf(v)); !at.IsZero() {
			return at
		}
		return unixTime(r.numberOf(v))
	}
	if stamp.Value < 0 || (r.message.Redacted() && r.message.ValueRemoved(&v)) {
		return time.Time{}
	}
	return unixTime(uint64(stamp.Value))
}
