package action

const (
	// assumedRoom is how many ready messages any queue is taken to hold. A worker that keeps up never lets the count
	// rise, and would get one message for each round trip without it.
	assumedRoom = 20

	// A step beyond the highest count is at most this part of it, which is also the most that a limit drops.
	countedGrowth = 32
	// watchedGrowth is the same for the highest offer to a queue that dead-letters what it drops.
	watchedGrowth = 20
)

// headroom decides how many messages may go to a queue that can have a length limit which we cannot see. It does no I/O.
//
// Such a queue confirms every message, and drops its oldest. Its limit is at least the highest count seen, so up to that
// count nothing is dropped. Going beyond it needs a way to notice a drop. Without a worker, the count shows one. With
// a worker it does not, because a message that was taken looks the same.
type headroom struct {
	peak, ready int64
	// offered is the highest count that a step would have reached if no worker had taken anything.
	offered int64
	worked  bool
	// missing counts the messages that the queue has confirmed, and that no count has shown since.
	missing int64
	// taken is set once a consumer or a falling count was seen. late is set while missing messages have all shown up.
	taken, late bool
}

// observe takes the count after so many more messages were confirmed.
func (h *headroom) observe(sent int64, now Depth) {
	lacked := h.missing > 0
	h.missing = max(h.missing+h.ready+sent-now.Ready, 0)
	h.late = h.missing == 0 && (lacked || h.late)

	h.taken = h.taken || now.Consumers > 0 || now.Ready < h.ready
	emptied := now.Ready == 0 && h.missing > 0
	h.worked = h.worked || h.taken || emptied

	h.offered = max(h.offered, h.ready+sent)
	h.ready = now.Ready
	h.peak = max(h.peak, now.Ready)
}

// mayHaveDropped reports whether messages are missing that no worker explains.
func (h *headroom) mayHaveDropped() bool { return h.missing > 0 && !h.worked }

// lags reports whether the count has caught up with all messages after it lacked some, as that of a stream does. Where
// somebody takes messages, another publisher could cause the same.
func (h *headroom) lags() bool { return h.late && !h.taken }

// certain returns how many messages fit without a risk.
func (h *headroom) certain() int64 { return max(h.peak, assumedRoom) - h.ready }

// allowance returns how many messages may go before the next count. dropsShow says that a drop would be seen elsewhere.
func (h *headroom) allowance(dropsShow bool) int64 {
	switch {
	case h.mayHaveDropped():
		return 0
	case !h.worked:
		return h.certain() + max(h.peak/countedGrowth, 1)
	case dropsShow:
		ceiling := max(h.peak, h.offered, assumedRoom) // a busy worker keeps the count itself from rising
		return ceiling + ceiling/watchedGrowth - h.ready
	}
	return h.certain()
}
