package main

import (
	"context"
	"errors"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// runUnraced is the second pass of the step newest. leftOut names the tests and subtests that have asked for a browser
// in the first. Within a process they run one at a time and leave a core idle, so two processes share them.
func runUnraced(ctx context.Context, out io.Writer, env, leftOut []string) error {
	shards, err := unracedShards(leftOut)
	if err != nil {
		return err
	}

	out = &shared{to: out}
	errs := make([]error, len(shards))
	var running sync.WaitGroup
	for i, s := range shards {
		args := append([]string{"-count", "1", "-run", strings.Join(s.patterns, "|")}, s.packages...)
		running.Go(func() { errs[i] = goTest(ctx, out, env, args...) })
	}
	running.Wait()
	return errors.Join(errs...)
}

// shard is what one go test runs.
type shard struct{ patterns, packages []string }

// unracedShards deals the tests out in turn. It omits the journeys that do not depend on the broker's version, because
// the step test has run them on the installed one.
func unracedShards(leftOut []string) (shards [2]shard, err error) {
	byPackage, err := testFunctions(nodeTest)
	if err != nil {
		return shards, err
	}
	journeysOf, err := journeys()
	if err != nil {
		return shards, err
	}

	skipped := regexp.MustCompile(notRaced())
	turn := 0
	for _, dir := range slices.Sorted(maps.Keys(byPackage)) {
		for _, test := range byPackage[dir] {
			var patterns []string
			if skipped.MatchString(test) {
				patterns = append(patterns, runPattern(test))
			}
			for _, name := range leftOut {
				if name == test || strings.HasPrefix(name, test+"/") {
					patterns = append(patterns, runPattern(name))
				}
			}

			hasRun := slices.Contains(journeysOf[dir], test) && !dependsOnVersion(test)
			if len(patterns) == 0 || hasRun {
				continue
			}
			s := &shards[turn%len(shards)]
			s.patterns = append(s.patterns, patterns...)
			s.packages = slices.Compact(append(s.packages, dir))
			turn++
		}
	}
	return shards, nil
}
