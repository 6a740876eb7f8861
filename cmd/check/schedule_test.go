package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// timedStep takes so many seconds, and prints when it began and ended.
func timedStep(name string, l lane, seconds time.Duration, epoch time.Time) step {
	return step{name: name, lane: l, run: func(ctx context.Context, out io.Writer) error {
		fmt.Fprintf(out, "from %v", time.Since(epoch))
		time.Sleep(seconds * time.Second)
		fmt.Fprintf(out, " to %v, low priority %v\n", time.Since(epoch), currentStep(ctx).lowPriority)
		return nil
	}}
}

func resultNames(results []result) (names []string) {
	for _, r := range results {
		names = append(names, r.name)
	}
	return names
}

func TestScheduler_OverlapsOnlyBackgroundSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		var out strings.Builder
		results := (&scheduler{out: &out}).run(t.Context(), []step{
			timedStep("tools", alone, 1, now),
			timedStep("vet", background, 2, now),
			timedStep("test", foreground, 3, now),
			timedStep("race", foreground, 4, now),
			timedStep("build", background, 9, now),
			timedStep("siege", alone, 1, now),
			timedStep("lint", background, 1, now),
		})
		want := "== tools: \nfrom 0s to 1s, low priority false\n" +
			"== test: \nfrom 1s to 4s, low priority false\n" +
			"== vet: \nfrom 1s to 3s, low priority true\n" +
			"== race: \nfrom 4s to 8s, low priority false\n" +
			"== build: \nfrom 3s to 12s, low priority true\n" +
			"== siege: \nfrom 12s to 13s, low priority false\n" +
			"== lint: \nfrom 13s to 14s, low priority false\n"
		if out.String() != want {
			t.Errorf("got\n%swant\n%s", out.String(), want)
		}
		if got, want := resultNames(results), strings.Fields("tools vet test race build siege lint"); !slices.Equal(got, want) {
			t.Errorf("got the results of %q, want %q", got, want)
		}
	})
}

func TestScheduler_KeepsFailuresAndStopsWhenCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		now, broken := time.Now(), errors.New("broken")
		results := (&scheduler{out: io.Discard}).run(ctx, []step{
			{name: "format", lane: background, run: func(context.Context, io.Writer) error { return broken }},
			timedStep("vet", background, 3, now),
			timedStep("test", foreground, 3, now),
			timedStep("race", foreground, 1, now),
			timedStep("build", background, 1, now),
			timedStep("siege", alone, 1, now),
		})
		if got, want := resultNames(results), strings.Fields("format vet test"); !slices.Equal(got, want) {
			t.Fatalf("got the results of %q, want %q", got, want)
		}
		if !errors.Is(results[0].err, broken) {
			t.Errorf("the background step's error is %v, want %v", results[0].err, broken)
		}
	})
}
