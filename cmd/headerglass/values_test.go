package main

import (
	"testing"
	"time"
)

func TestAge(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]time.Duration{
		"30d": 720 * time.Hour, "1.5d": 36 * time.Hour, "1h30m": 90 * time.Minute, "0s": 0,
	} {
		var got age
		if err := got.UnmarshalText([]byte(text)); err != nil || got != age(want) {
			t.Errorf("%s is %v (%v), want %v", text, time.Duration(got), err, want)
		}
	}
	for _, text := range []string{"", "d", "30", "-1d", "-1h", "1h2d", "1.2.3d", "200000d"} {
		if new(age).UnmarshalText([]byte(text)) == nil {
			t.Errorf("%q is taken", text)
		}
	}
}
