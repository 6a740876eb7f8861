//go:build workers

package main

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// watchTraced returns the URL of an explorer of all traffic, with tracing on.
func (a *actingOn) watchTraced() string {
	a.node.TraceOn(a.t, a.vhost)
	site, end := startPicking(a.t, "--amqp", a.url, "--management", a.management, "--traffic")
	a.t.Cleanup(end)
	sourcesWhen(a.t, site, "it copies", func(s checkedSource) bool { return s.State == "consuming" })
	return site
}

// conversationsOf follows each of so many messages, and returns the distinct conversations as their sorted numbers.
func conversationsOf(t *testing.T, site string, messages int) (all [][]int) {
	sourcesWhen(t, site, "it has every message", func(s checkedSource) bool { return s.Stored == messages })
	row := regexp.MustCompile(`<tr [^>]*data-seq="(\d+)"`)

	for start := 1; start <= messages; start++ {
		page := string(get(t, fmt.Sprint(site, "/follow?m=", start), http.StatusOK))
		var numbers []int
		for _, match := range row.FindAllStringSubmatch(page, -1) {
			n, _ := strconv.Atoi(match[1])
			numbers = append(numbers, n)
		}

		if replies := strings.Count(page, "reply after"); 2*replies != len(numbers) || strings.Contains(page, "no queue") {
			t.Errorf("from message %d: got %d replies among %v, want one for each request, and each routed", start, replies, numbers)
		}
		slices.Sort(numbers)
		if !slices.ContainsFunc(all, func(known []int) bool { return slices.Equal(known, numbers) }) {
			all = append(all, numbers)
		}
	}
	return all
}

func TestWorkersOfSpringAndAmqplibAreFollowedFromEachMessage(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("pricing", nil)
	a.queue("tax", nil)
	startWorker(t, javaWorker("SpringPricing.java"), a.url, nil)
	callers := startWorker(t, []string{"node", "testdata/workers/amqplib_callers.js"}, a.url, nil)
	site := a.watchTraced()

	for range 3 {
		_, err := fmt.Fprintln(callers.input)
		noError(t, err)
		callers.expect(t, "reply to 1", 1)
	}

	if got, want := fmt.Sprint(conversationsOf(t, site, 12)), "[[1 2 3 4] [5 6 7 8] [9 10 11 12]]"; got != want {
		t.Errorf("got the conversations %s, want %s", got, want)
	}
	a.untilWaiting(t, "pricing", 0)
	a.untilWaiting(t, "tax", 0)
}

func TestWorkersOfCeleryAreFollowedFromEachResult(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	w := startWorker(t, pythonWorker("celery_results.py"), a.url, nil)
	site := a.watchTraced()

	_, err := fmt.Fprintln(w.input)
	noError(t, err)
	w.expect(t, "[0, 2, 4, 6, 8]", 1)
	const twoListings = 25 * time.Second
	time.Sleep(twoListings) // neither has the script's reply queue

	if got := conversationsOf(t, site, 10); len(got) != 5 {
		t.Errorf("got the conversations %v, want five of a task and its result", got)
	}
	if list := string(get(t, site+"/?view=list", http.StatusOK)); strings.Contains(list, "no queue") || !strings.Contains(list, "Routed to celery") {
		t.Error("the list says that a message has reached no queue, or not where the tasks went")
	}
	a.untilWaiting(t, "celery", 0)
}
