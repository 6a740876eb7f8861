//go:build unix

package main

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// putAged publishes a message of each age in hours. Every third has its timestamp in milliseconds. Each is half an hour
// older than that, so that no range changes while a test runs.
func (a *actingOn) putAged(queue string, hours ...int) {
	a.queue(queue, nil)
	for i, age := range hours {
		a.put("", queue, i, i+1, func(m *amqp.Publishing) {
			m.Timestamp = time.Now().Add(-time.Duration(age)*time.Hour - 30*time.Minute)
			if i%3 == 2 {
				m.Timestamp = time.Unix(m.Timestamp.UnixMilli(), 0)
			}
		})
	}
	a.untilWaiting(a.t, queue, len(hours))
}

func TestNodeEverySpellingOfATimeRangeSelectsTheSame(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	r := rand.New(rand.NewPCG(96, 0)) // #nosec G404 -- a seeded test
	ages := r.Perm(40 * 24)[:30]

	a := startActing(t, sharedNode.Node(t))
	a.putAged("stored", ages...)
	a.putAged("shown", ages...)
	history := t.TempDir()
	site, end := startPicking(t, "--amqp", a.url, "--queue", "stored", "--mode", "drain", "--history", history)
	awaitRead(t, site, len(ages))
	end()
	site, end = startPicking(t, "--amqp", a.url, "--queue", "shown", "--mode", "drain", "--accept", "loss")
	defer end()
	awaitRead(t, site, len(ages))

	for round, spell := range []func(days, hours int) (string, int){
		func(d, _ int) (string, int) { return fmt.Sprint(d, "d"), d * 24 },
		func(d, _ int) (string, int) { return fmt.Sprint(d, ".5D"), d*24 + 12 },
		func(d, h int) (string, int) { return fmt.Sprint(d, "d", h, "h"), d*24 + h },
		func(d, h int) (string, int) { return fmt.Sprint((d*24+h)*60, "m"), d*24 + h },
	} {
		duration, hours := spell(5+r.IntN(30), r.IntN(24))
		var want []int
		var older []string
		for i, age := range ages {
			if age < hours {
				want = append(want, i+1)
			} else {
				older = append(older, strconv.Itoa(i))
			}
		}

		expect := func(selection ...string) {
			for _, source := range []string{history, "--server=" + site} {
				if _, got := numbered(seqMember, asked(t, "", append([]string{"query", source}, selection...)...)); !slices.Equal(got, want) {
					t.Errorf("%q in %s: got %v, want %v", selection, source, got, want)
				}
			}
		}
		expect("--from", duration)

		queue := fmt.Sprint("dlq", round)
		a.putAged(queue, ages...)
		filters := []string{
			"$timestamp > NOW() - " + duration, "$sent + " + duration + " > NOW()", "NOW() - $time < " + duration,
			"$timestamp > UTC() - " + duration, fmt.Sprint("$timestamp > NOW() - ", hours*3600),
		}
		for _, filter := range filters {
			expect("--q", filter)
			a.act(exitOK, "delete", "--dry-run|--queue|"+queue+"|--q|"+filter, fmt.Sprint("delete ", len(want), " messages"))
		}

		a.act(exitUsage, "delete", "--queue|"+queue+"|--q|$timestamp > "+duration, "Did you mean: "+filters[0])
		a.act(exitOK, "delete", "--queue|"+queue+"|--q|"+filters[round])
		a.expect(queue, strings.Join(older, " "))
	}
	a.expectOnly(nil)
}

func TestNodeThePageCorrectsABareDuration(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.putAged("dlq", 1, 29*24, 31*24, 40*24)
	w, end := a.follow(a.url, "dlq", "--watch", "old=$timestamp < 30d")
	awaitRead(t, w.site, 4)
	user := visit(t, w.site)
	user.unwatch() // the browser logs the status of a refused filter

	if views := string(get(t, w.site+"/views", http.StatusOK)); !strings.Contains(views, "It still counts, but") {
		t.Errorf("the watch has no warning: %s", views)
	}

	user.open("/?view=list&q=" + url.QueryEscape("$timestamp < 30d"))
	user.reads("#q-error", "30d is a duration")
	user.picture("bare-duration")
	user.click("$timestamp < NOW() - 30d")
	user.awaitRows(2)
	user.leave()

	w.actOnPage("$timestamp < NOW() - 30d", url.Values{"do": {"delete"}}, 2)
	end()
	a.expect("dlq", "0 1")
}

func TestQuery_FollowSaysThatNowAdvances(t *testing.T) {
	t.Parallel()
	broker := ordersBroker(t, 1)

	code, _, said := runCLI(t, "", "query", "--amqp", broker.URL(), "--management", "off", "--queue", "orders",
		"--follow", "--limit", "1", "--q", "$timestamp > NOW() OR $size >= 0")
	if code != exitOK || !strings.Contains(said, "NOW() advances") || !strings.Contains(said, "Did you mean: $timestamp >= '") {
		t.Errorf("exit code %d, want 0 and a hint with a fixed time: %s", code, said)
	}
}
