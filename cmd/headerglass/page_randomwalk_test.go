package main

import (
	_ "embed"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

var (
	walkSeed  = flag.Uint64("walk-seed", 1, "first seed of the random walks through the page")
	walkSeeds = flag.Uint64("walk-seeds", 1, "number of random walks through each explorer")
	walkSteps = flag.Int("walk-steps", 40, "number of steps of a random walk")

	//go:embed testdata/walk/watch.js
	watchScript string
	//go:embed testdata/walk/contradiction.js
	contradictionScript string
)

// narrowWindow shows the list or a message, and the sidebar only on request.
const narrowWindow = 800

// After any click, key, Back or restart, the box, the URL, the list and the opened message agree, and the page has
// nothing that a load would reset.
func TestRandomWalkFindsNoContradiction(t *testing.T) {
	testtier.Journey(t)
	walkThroughDemos(t, *walkSeed, *walkSeeds)
}

// In a queue without arrivals, the total and the rows must also be exactly those of a fresh load. Only rows whose
// messages another client has taken stay, and are marked.
func TestNodeRandomWalkEqualsAFreshLoad(t *testing.T) {
	testtier.Journey(t)
	walkThroughStillQueue(t, *walkSeed, *walkSeeds)
}

func TestNodeMoreRandomWalks(t *testing.T) {
	testtier.Exhaustive(t)
	const first, seeds = 2, 5
	walkThroughDemos(t, first, seeds)
	walkThroughStillQueue(t, first, seeds)
}

func walkThroughDemos(t *testing.T, first, seeds uint64) {
	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint("demo ", seed), func(t *testing.T) {
			x := startRestartable(t, "demo", "--rate", "20")
			newWalk(t, x, seed).run(*walkSteps)
		})
		t.Run(fmt.Sprint("opened queues ", seed), func(t *testing.T) {
			w := newWalk(t, startQueuesToOpen(t), seed)
			w.click([]string{"errors", "orders"}[seed%2])
			if seed%2 == 1 {
				w.resize(narrowWindow)
			}
			w.run(*walkSteps)
		})
	}
}

func walkThroughStillQueue(t *testing.T, first, seeds uint64) {
	a, args := startFailedOrders(t)
	queue := &takenQueue{actingOn: a, waiting: failedOrders}
	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint("still queue ", seed), func(t *testing.T) {
			x := startRestartable(t, append(args, "--accept", "shared-queue")...)
			awaitRead(t, x.site, queue.waiting)
			w := newWalk(t, x, seed)
			w.queue = queue
			if seed%3 != 0 {
				w.resize(wideWindow)
			}
			w.open(tenantsOpen + "&facet=i")
			w.run(*walkSteps)

			w.resize(narrowWindow)
			w.open("/?facet=region&facet=i&sidebar=1&facet=tenant#facet")
			w.run(*walkSteps / 2)
		})
	}
}

// randomWalk uses the page at random. The seed decides the steps, as far as the same messages have arrived.
type randomWalk struct {
	*newcomer
	explorer *restartable
	seed     uint64
	random   *rand.Rand
	taken    []string

	queue   *takenQueue // nil: messages arrive
	wasOurs bool        // the last step has ended on a page of the explorer
}

func newWalk(t *testing.T, x *restartable, seed uint64) *randomWalk {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0)) // #nosec G404 -- a seed must repeat its steps
	w := &randomWalk{newcomer: visitRestartable(t, x), explorer: x, seed: seed, random: random}
	_, err := chromedp.Call(w.ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: watchScript})
	noError(t, err)
	w.moveToTokyo()
	w.open("/")

	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("-walk-seed %d took these steps:\n%s", seed, strings.Join(w.taken, "\n"))
		}
	})
	return w
}

// run takes so many steps, with an outage in the middle of every forty. In a queue without arrivals, messages leave instead.
func (w *randomWalk) run(steps int) {
	const (
		period       = 40
		outageBegins = 18
		outageEnds   = 24
	)

	w.awaitAgreement()
	for i := 0; i < steps; {
		var did string
		switch {
		case w.queue != nil && (i%period == outageBegins || i%period == 0):
			did = w.takeMessages()
		case w.queue != nil: // after a restart, its messages would arrive again
			did = w.anySteps()
		case i%period == outageBegins:
			did = w.stopExplorer()
		case i%period == outageEnds:
			did = w.startExplorer()
		default:
			did = w.anySteps()
		}
		if did == "" {
			continue
		}

		w.taken = append(w.taken, did)
		w.awaitAgreement()
		w.taken[len(w.taken)-1] += " → " + strings.TrimPrefix(awaited[string](w.t, w.ctx, "the URL", "location.href"), w.site)
		i++
	}
}

// takeMessages has another client take some messages from anywhere in the queue. No row may go with them.
func (w *randomWalk) takeMessages() string {
	const oneIn = 15
	before := eval[string](w.t, w.ctx, rowKeys)

	taken := w.queue.takeSome(w.t, w.explorer.site, func(int) bool { return w.random.IntN(oneIn) == 0 })
	w.awaitAgreement()
	if after := eval[string](w.t, w.ctx, rowKeys); after != before {
		w.t.Fatalf("after messages have left, the rows are %s, want %s", after, before)
	}
	return fmt.Sprintf("another client takes %d messages", taken)
}

func (w *randomWalk) isUp() bool { return w.explorer.end != nil }

func (w *randomWalk) stopExplorer() string {
	w.explorer.saysBadGateway.Store(w.random.IntN(2) == 0)
	w.explorer.stop()
	w.awaitTrue("the outage shows", `"lost" in document.documentElement.dataset`)
	return fmt.Sprint("stop the explorer; a proxy answers: ", w.explorer.saysBadGateway.Load())
}

func (w *randomWalk) startExplorer() string {
	w.explorer.start()
	if eval[bool](w.t, w.ctx, `!document.querySelector(".brand")`) {
		w.leaveBy("location.reload()")
	}
	return "start the explorer"
}

// anySteps takes one step, or changes the list several times without waiting.
func (w *randomWalk) anySteps() string {
	switch n := w.random.IntN(100); {
	case n < 20:
		return w.leaveState()
	case n < 55:
		return w.anyStep()
	case n < 80 || !w.isUp():
		return w.changeList()
	}

	// A server on loopback would mostly respond before the next step.
	isSlow := w.random.IntN(3) > 0
	if isSlow {
		until(w.t, w.ctx, "hold the lists", "walk.hold()")
		defer until(w.t, w.ctx, "release the lists", "walk.release()")
	}

	var steps []string
	for range 2 + w.random.IntN(4) {
		if did := w.changeList(); did != "" {
			steps = append(steps, did)
		}
	}
	if len(steps) == 0 {
		return ""
	}
	return fmt.Sprintf("without waiting (slow: %t): %s", isSlow, strings.Join(steps, "; "))
}

// changeList uses a control that updates the list in place, or a row.
func (w *randomWalk) changeList() string {
	const rangeField = "#names .between input[type=text]"
	selector := pickOne(w.random, []string{
		"#names .check", "#names .check", "#names .check", "#names [data-is] > .has", "#names .not", "#names .clear", rangeField,
		"#names [aria-expanded=false]", "#names [aria-expanded]", ".rows thead a[href*='sort=']", ".pager a",
		"#rows [data-seq] .time", "#rows .pick", "#close", "#q-clear", "#sidebar-toggle", "#with-left",
	})

	// The pager and most names are out of sight.
	until(w.t, w.ctx, "scroll", fmt.Sprintf(`((all) => (all[Math.floor(all.length * %f)]?.scrollIntoView({ block: "nearest" }), true))(
		document.querySelectorAll(%q))`, w.random.Float64()*0.999, selector))
	did := w.clickAny(selector)
	if did == "" || selector != rangeField {
		return did
	}

	w.press("a", "selectAll")
	return did + ", " + w.pressKeys(fmt.Sprint(w.random.IntN(300), kb.Enter))
}

// anyStep returns what it did, or "" if the page does not offer what was drawn.
func (w *randomWalk) anyStep() string {
	inPlace := []string{"#rows [data-seq] td", "#rows [data-seq] td", ".panetabs a", "#inspector a[rel]", "#close", "#q", "#live", "#pill button"}
	elsewhere := []string{
		"#sections a", "#messages", ".rows thead a", "#reset-columns", "#keys a", ".pager a", ".rowtools > a", "#tree .name",
		".picker summary", ".picker a", "#inspector .summary summary", "#inspector .summary .sheet a[data-in-place]",
		"#main .cause", ".problem .button", ".ask .go", "#opened button",
	}
	// The pages without a list are few of the targets, so these come first where they are shown.
	onward := ".problem .button, .ask .go, .queue-page .cause"

	switch n := w.random.IntN(100); {
	case n < 15:
		return w.clickAny(onward)
	case n < 42:
		return w.clickAny(pickOne(w.random, inPlace))
	case n < 72:
		return w.clickAny(pickOne(w.random, elsewhere))
	case n < 82:
		return w.pressKeys(pickOne(w.random, []string{"j", "k", "jjj", "G", kb.Escape, "j" + kb.Escape, kb.Enter, "u", "o", "c", "f"}))
	case n < 90:
		return w.traverse(pickOne(w.random, []string{"back", "back", "forward"}))
	case n < 94 && w.isUp():
		return w.clearBox()
	}
	return w.typeInBox()
}

func pickOne(random *rand.Rand, among []string) string { return among[random.IntN(len(among))] }

// clickAny clicks one of the matching elements that can be seen. Downloads would not change the page.
func (w *randomWalk) clickAny(selector string) string {
	target := awaited[struct {
		X, Y float64
		Text string
	}](w.t, w.ctx, "a page", fmt.Sprintf(`(() => {
		const seen = [...document.querySelectorAll(%q)].flatMap((e) => {
			const box = e.getBoundingClientRect();
			const [x, y] = [box.x + Math.min(box.width / 2, 60), box.y + box.height / 2];
			const isShown = box.width && !e.download && (e.closest("li:has(> .not)") ?? e).contains(document.elementFromPoint(x, y));
			return isShown ? [{x, y, text: (e.innerText || e.ariaLabel || e.title || e.id || "?").slice(0, 40)}] : [];
		});
		return seen[Math.floor(seen.length * %f)] || {};
	})()`, selector, w.random.Float64()*0.999))
	if target.Text == "" {
		return ""
	}

	// browsertest.Click would wait for a target that has gone. For the walk, a miss is as good a step as a hit.
	w.pointAt(target.X, target.Y)
	do(w.t, w.ctx, "click", chromedp.MouseClickXY(target.X, target.Y))
	return fmt.Sprintf("click %s %q", selector, target.Text)
}

func (w *randomWalk) pressKeys(keys string) string {
	do(w.t, w.ctx, "press keys", chromedp.KeyEvent(keys))
	return fmt.Sprintf("press %q", keys)
}

func (w *randomWalk) traverse(direction string) string {
	can := map[string]string{"back": "navigation.canGoBack", "forward": "navigation.canGoForward"}[direction]
	from := eval[string](w.t, w.ctx, can+` ? navigation.currentEntry.key : ""`)
	if from == "" {
		return ""
	}

	w.leaveBy("history." + direction + "()")
	until(w.t, w.ctx, "the browser goes "+direction, fmt.Sprintf(`navigation.currentEntry?.key !== %q`, from))
	const whose = `document.readyState === "complete" && (document.querySelector(".brand") ? "ours" : "foreign")`
	if w.isUp() && awaited[string](w.t, w.ctx, "a page", whose) == "foreign" {
		w.open("/") // the browser has kept the proxy's error, or does not send a form again
	}
	return direction
}

func (w *randomWalk) clearBox() string {
	if !eval[bool](w.t, w.ctx, `!!document.querySelector("form.q:not(.draft) #q")?.value`) {
		return ""
	}
	w.clickCross()
	return "click the box's ×"
}

// clickCross clicks the button that empties the search box.
func (p *newcomer) clickCross() {
	p.t.Helper()
	do(p.t, p.ctx, "click the ×", browsertest.Click("#q-clear"))
}

func (w *randomWalk) typeInBox() string {
	text := pickOne(w.random, []string{"tenant = acme", "$seq > 3", "declined", "x-death", "tenant = (", kb.Backspace})
	ending := pickOne(w.random, []string{kb.Enter, kb.Enter, kb.Enter, kb.Escape, ""})
	if w.clickAny("#filter #q") == "" {
		return ""
	}

	w.press("a", "selectAll")
	return "in the box, " + w.pressKeys(text+ending)
}

func (w *randomWalk) awaitAgreement() {
	w.t.Helper()
	w.awaitNoContradiction(fmt.Sprint("walk-", w.seed), w.isUp(), w.queue != nil)

	// Only the browser's own buttons can lead to its error page. While the explorer is up, that is a contradiction already.
	isOurs := w.isUp() || eval[bool](w.t, w.ctx, `!!document.querySelector(".brand")`)
	if w.wasOurs && !isOurs && !slices.Contains([]string{"back", "forward"}, w.taken[len(w.taken)-1]) {
		w.t.Fatal("the page has been left during an outage")
	}
	w.wasOurs = isOurs
}

// awaitNoContradiction fails if a page with watchScript has not come to rest in agreement in time.
func (p *newcomer) awaitNoContradiction(picture string, isUp, standsStill bool) {
	p.t.Helper()
	tick := time.NewTicker(30 * time.Millisecond)
	defer tick.Stop()
	deadline := time.After(45 * time.Second) // a feed may wait for 30 s before it connects again

	check := fmt.Sprintf("(%s)(%t, %t)", contradictionScript, isUp, standsStill)
	for {
		// An error means that the page was left meanwhile.
		found, err := chromedp.Run(p.ctx, chromedp.Evaluate[string](check, chromedp.EvalAwaitPromise))
		if err == nil && found == "" {
			return
		}

		select {
		case <-tick.C:
		case <-deadline:
			p.picture(picture)
			p.t.Fatalf("at %s: %s (%v)", eval[string](p.t, p.ctx, "location.href"), found, err)
		}
	}
}
