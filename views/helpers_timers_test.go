package views

import (
	"fmt"
	"time"
)

// hangTimeout only detects a hang.
const hangTimeout = 2 * time.Minute

// The page's timeouts that end a state which tests look at.
const (
	aimingDelay = time.Second             // static/live.js
	toastDelay  = 2500 * time.Millisecond // static/dom.js
)

// A held timeout is a real one that is due in a day, so that the page can still clear it.
const holdScript = `((delay) => {
	const [set, clear] = [setTimeout, clearTimeout];
	const day = 24 * 60 * 60 * 1000;
	const held = new Map();
	window.setTimeout = (callback, ms) => {
		if (ms !== delay) return set(callback, ms);
		const id = set(callback, day);
		held.set(id, callback);
		return id;
	};
	window.clearTimeout = (id) => {
		held.delete(id);
		clear(id);
	};
	window.releaseTimeouts = () => {
		Object.assign(window, { setTimeout: set, clearTimeout: clear });
		for (const [id, callback] of held) {
			clear(id);
			callback();
		}
		return held.size;
	};
})(%d)`

// holdTimeouts keeps the page's timeouts of this delay from firing, until release or the next page. A state that lasts
// for a second can otherwise end before a test on a busy machine has seen it.
func (b tab) holdTimeouts(delay time.Duration) (release func()) {
	b.t.Helper()
	b.text(fmt.Sprintf(holdScript, delay.Milliseconds()))

	return func() {
		b.t.Helper()
		if b.text(`releaseTimeouts()`) == "0" {
			b.t.Fatalf("the page has no timeout of %s", delay)
		}
	}
}
