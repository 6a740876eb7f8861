package broker

import (
	"strconv"
	"strings"
	"testing"
	"time"
)

// play runs a script, and returns the messages that were found waiting. A number is a count, which is shared if it ends
// with "!". Letters are a read, a message each. "+x" is a copy of x, and "." the end of the queue.
func (w *waitingMessages) play(script string) (waited string) {
	seqs := map[rune]uint64{}
	store := func(message rune) { seqs[message] = uint64(len(seqs)) + 1 }

	for step := range strings.FieldsSeq(script) {
		ready, err := strconv.Atoi(strings.TrimSuffix(step, "!"))
		switch {
		case err == nil:
			w.counted(ready, strings.HasSuffix(step, "!"))
			continue
		case step == ".":
			w.end()
			continue
		case step[0] == '+':
			store(rune(step[1]))
			continue
		}

		for i, message := range step {
			next := delivery{position: i + 1, duplicate: seqs[message] != 0, storedAs: seqs[message]}
			if !next.duplicate {
				store(message)
			}
			if w.waited(next) {
				w.stored(seqs[message])
				waited += string(message)
			}
		}
	}
	return waited
}

func TestWaitingMessages(t *testing.T) {
	for _, tt := range []struct {
		name, script, want string
		drains             bool
	}{
		{name: "arrivals during the first read", script: "3 abcde", want: "abc"},
		{name: "arrivals in a later read", script: "3 abc 5 abcde", want: "abc"},
		{name: "the count just before the read", script: "2 3 abcd", want: "abc"},
		{name: "an empty queue", script: "0 3 abc"},
		{name: "an unknown count", script: "abc"},
		{name: "a deep queue", script: "5 ab 7 abc 7 abcdefg", want: "abcde"},
		{name: "a deep queue that has lost its head", script: "5 abc bcdefg", want: "abcde"},
		{name: "a deep queue that was replaced", script: "5 ab xyz xyzuv", want: "ab"},
		{name: "replaced by a message that was copied", script: "5 ab +x xyz", want: "ab"},
		{name: "copies keep their time", script: "+c 4 abcde", want: "abd"},
		{name: "a copy in the unread rest", script: "+d 4 ab abcdef", want: "abc"},
		{name: "fewer than counted", script: "4 ab . abcd", want: "ab"},
		{name: "held beside a consumer", script: "3! abc"},
		{name: "a brief read beside a consumer", script: "3! 3 abcd", want: "abc"},
		{name: "a drain that reconnects", script: "4 ab 9 bcdef", want: "abcd", drains: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := (&waitingMessages{drains: tt.drains}).play(tt.script); got != tt.want {
				t.Errorf("%s: %q were waiting, want %q", tt.script, got, tt.want)
			}
		})
	}
}

func TestEmptyQueueWaitsForDeliveriesInFlight(t *testing.T) {
	var s sink
	var empty emptyQueue
	s.begun.Store(true)

	for _, step := range []struct {
		second, ready   int64
		arrived, stored uint64
		want            bool
	}{
		{0, 5, 1, 1, false},
		{2, 0, 2, 2, false},
		{4, 0, 3, 2, false},
		{6, 0, 3, 2, false},
		{8, 0, 3, 3, true},
		{10, 0, 4, 4, false},
		{12, 0, 5, 5, true},
	} {
		s.arrived.Store(step.arrived)
		s.stored.Store(step.stored)
		if got := empty.observe(&s, int(step.ready), time.Unix(step.second, 0)); got != step.want {
			t.Errorf("%+v: got %t", step, got)
		}
	}
}
