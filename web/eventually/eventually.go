// Package eventually lets tests wait for a state that they can only poll.
package eventually

import (
	"strings"
	"testing"
	"time"
)

// The pause between polls grows with the wait, so that polling does not take the CPU from what it waits for.
const (
	minPause      = time.Millisecond
	maxPause      = 50 * time.Millisecond
	pausesPerWait = 10
)

// True waits until ok returns true, and fails the test at the limit. Prefer [Value] or [Equal], whose failures say more.
func True(t testing.TB, limit time.Duration, what string, ok func() bool) {
	t.Helper()
	Equal(t, limit, what, ok, true)
}

// Equal waits until get returns want. At the limit it fails the test, and prints the last value.
func Equal[T comparable](t testing.TB, limit time.Duration, what string, get func() T, want T) {
	t.Helper()
	if last, ok := poll(limit, get, func(value T) bool { return value == want }); !ok {
		t.Fatalf("waited %v for: %s\nlast value: %+v, want %+v", limit, what, last, want)
	}
}

// Contains waits until the text that get returns has this part. At the limit it fails the test, and prints the last text.
func Contains(t testing.TB, limit time.Duration, what string, get func() string, part string) {
	t.Helper()
	Value(t, limit, what, get, func(text string) bool { return strings.Contains(text, part) })
}

// Value returns the first result of get that is accepted. At the limit it fails the test, and prints the last value.
func Value[T any](t testing.TB, limit time.Duration, what string, get func() T, accept func(T) bool) T {
	t.Helper()
	last, ok := poll(limit, get, accept)
	if !ok {
		t.Fatalf("waited %v for: %s\nlast value: %+v", limit, what, last)
	}
	return last
}

func poll[T any](limit time.Duration, get func() T, accept func(T) bool) (last T, ok bool) {
	start := time.Now()
	for {
		// The clock is read first, so that a test that was starved past the limit polls once more.
		waited := time.Since(start)
		last = get()
		ok = accept(last)
		if ok || waited >= limit {
			return last, ok
		}

		time.Sleep(min(max(waited/pausesPerWait, minPause), maxPause))
	}
}
