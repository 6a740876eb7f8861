package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/web/browsertest"
)

var (
	controlPatience = flag.Duration("control-patience", time.Minute, "how long a page at rest may fail to show what a control does")
	controlsAll     = flag.Bool("control-all", false, "press every kind of control in every explorer, not only in the demo")
	controlKinds    = flag.String("control-kinds", "", "press only the kinds of controls that match this regular expression")
)

// controlTour presses one control of each kind that it finds. The scripts in testdata/controls find the controls and
// judge their effects. The tour has the pointer and the keyboard, and remembers the way to each kind.
type controlTour struct {
	*newcomer
	complaints browsertest.Complaints
	download   atomic.Pointer[string] // the name of the file that the last press has saved

	// thorough presses every kind. Otherwise the tour presses one of each family that may depend on the explorer,
	// because most presses load a page, which costs Chromium about half a second.
	thorough bool
	pressed  map[string]bool   // by nameOf
	states   map[string]string // of the page at the end of each route that was taken
	pages    map[string]bool   // on which controls were found
	presses  int
}

// pageRoute leads to a state of the page: a URL, and the kinds to press there.
type pageRoute struct {
	URL      string
	Arrivals bool // messages keep arriving in this list
	Presses  []string
}

func (r pageRoute) String() string {
	return strings.Join(append([]string{r.URL}, r.Presses...), ", then ")
}

func (r pageRoute) then(kinds ...string) pageRoute {
	r.Presses = slices.Concat(r.Presses, kinds)
	return r
}

// foundKind is a kind of control on the page. See find.js.
type foundKind struct {
	Kind, Family string
	Page         string
	Needs        []string
	InContent    bool
	InEachTour   bool
	Turn         int

	route pageRoute
}

// controlPress names the control to press. Without a label, any of the kind will do.
type controlPress struct {
	ID       int    `json:"id"`
	Kind     string `json:"kind"`
	Label    string `json:"label"`
	Arrivals bool   `json:"arrivals"`
	Follows  int    `json:"follows"` // the ID of the press that this one repeats or reverses
}

func newControlTour(t *testing.T, site string) *controlTour {
	t.Helper()
	ctx, cancel := context.WithCancel(sharedBrowser.Tab(t))
	t.Cleanup(cancel)
	c := &controlTour{
		newcomer: &newcomer{t: t, ctx: ctx, site: site},
		thorough: *controlsAll,
		pressed:  map[string]bool{},
		pages:    map[string]bool{},
		states:   map[string]string{},
	}
	noError(t, browsertest.Viewport(ctx, 1280, 720, "light"))
	noError(t, c.complaints.Listen(ctx))
	c.watchDownloads()

	script := watchScript + "window.controls = (() => {"
	for _, name := range []string{"page.js", "expectations.js", "find.js", "press.js"} {
		script += read(t, "testdata/controls/"+name)
	}
	script += "return { forget, rest, arrived, stall, found, move, verdict, sequel, whereabouts }; })();"
	_, err := chromedp.Call(ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
	noError(t, err)

	c.open("/")
	t.Cleanup(func() { t.Attr("presses", fmt.Sprint(c.presses)) })
	return c
}

func (c *controlTour) watchDownloads() {
	finished, err := browsertest.Downloads(c.ctx, c.t.TempDir())
	noError(c.t, err)
	go func() {
		for {
			select {
			case file := <-finished:
				c.download.Store(&file.Name)
			case <-c.ctx.Done():
				return
			}
		}
	}()
}

// nameOf returns what the tour presses one of.
func (c *controlTour) nameOf(kind foundKind) string {
	if c.thorough {
		return kind.Kind
	}
	return kind.Family
}

// pressContentOf presses what one page has below its top bar, but nothing that this leads to.
func (c *controlTour) pressContentOf(start pageRoute) {
	for _, kind := range c.kindsAt(start) {
		if kind.InContent && kind.Turn == 0 && kind.InEachTour && !c.pressed[kind.Family] {
			_, c.pressed[kind.Family] = c.pressTwice(kind)
		}
	}
}

// ignoreKindsAt leaves to the other tours what these pages offer now.
func (c *controlTour) ignoreKindsAt(starts ...pageRoute) {
	for _, start := range starts {
		for _, kind := range c.kindsAt(start) {
			c.pressed[c.nameOf(kind)] = true
		}
	}
	clear(c.states)
}

// pressFrom presses every kind that can be reached from the pages.
func (c *controlTour) pressFrom(starts ...pageRoute) {
	var waiting []foundKind
	add := func(kinds []foundKind) {
		for _, kind := range kinds {
			name := c.nameOf(kind)
			isWaiting := slices.ContainsFunc(waiting, func(other foundKind) bool { return c.nameOf(other) == name })
			if !isWaiting && !c.pressed[name] && (c.thorough || kind.InEachTour) {
				waiting = append(waiting, kind)
			}
		}
		slices.SortStableFunc(waiting, func(a, b foundKind) int { return cmp.Compare(a.Turn, b.Turn) })
	}

	for _, start := range starts {
		add(c.kindsAt(start))
	}
	for len(waiting) > 0 {
		kind := waiting[0]
		waiting = waiting[1:]

		// A control may be gone when its turn comes. Its kind is then pressed where it is found next.
		further, wasThere := c.pressTwice(kind)
		c.pressed[c.nameOf(kind)] = wasThere
		add(further)
	}
}

// afterBurst presses the link that a list has only when more messages have arrived at once than it shows.
func (c *controlTour) afterBurst(path string) {
	start := pageRoute{URL: path + "?view=list", Arrivals: true}
	c.travel(start)
	c.await("a burst of messages", "controls.stall()")
	defer clear(c.states)

	kinds := c.kindsHere(start)
	link := slices.IndexFunc(kinds, func(k foundKind) bool { return k.Family == "not shown" })
	if link < 0 {
		c.t.Fatal("the list has no link to the messages that it does not show")
	}
	// Travelling would load the page anew, without the link, if the feed's button has said Reconnecting meanwhile.
	if _, wasThere := c.pressTwiceHere(kinds[link]); !wasThere {
		c.t.Errorf("%s was gone before it was pressed", kinds[link].Kind)
	}
}

func (c *controlTour) wantPages(pages ...string) {
	c.t.Helper()
	for _, want := range pages {
		if *controlKinds == "" && !c.pages[want] {
			c.t.Errorf("the tour did not reach the page %s, only %v", want, c.pages)
		}
	}
}

// wantKind is for a kind that a thorough tour would skip silently if none of its controls fitted.
func (c *controlTour) wantKind(want string) {
	c.t.Helper()
	if *controlKinds == "" && !c.pressed[want] {
		c.t.Errorf("the tour did not press %q", want)
	}
}

func (c *controlTour) wantPressed(families ...string) {
	c.t.Helper()
	for _, want := range families {
		if !c.thorough && !c.pressed[want] {
			c.t.Errorf("the tour did not press %q", want)
		}
	}
}

func (c *controlTour) kindsAt(r pageRoute) []foundKind {
	if !c.travel(r) {
		c.t.Fatalf("cannot get to %v", r)
	}
	return c.kindsHere(r)
}

func (c *controlTour) kindsHere(r pageRoute) []foundKind {
	kinds := callScript[[]foundKind](c, "controls.found()")
	for i := range kinds {
		c.pages[kinds[i].Page] = true
		kinds[i].route = r.then(kinds[i].Needs...)
		// The kinds that wait for their turn change how queues are read, which may end the arrivals.
		kinds[i].route.Arrivals = r.Arrivals && kinds[i].Turn == 0
	}
	return kinds
}

// travel takes a route in a browser that remembers nothing. It reports false if a control on the way is gone.
func (c *controlTour) travel(r pageRoute) bool {
	isThere := c.whereabouts().State == c.states[r.String()]
	if !isThere {
		c.await("the page forgets", "controls.forget()")
		c.open(r.URL)
		c.await(r.URL+" is at rest", "controls.rest()")
	}
	if r.Arrivals && (!isThere || len(r.Presses) == 0) {
		c.await("a message arrives in "+r.URL, "controls.arrived()")
	}
	c.complaints.Check(aboutControl{c.t, "opening " + r.URL})
	if isThere {
		return true
	}

	for _, kind := range r.Presses {
		if wasThere, worked := c.press(&controlPress{Kind: kind, Arrivals: r.Arrivals}); !wasThere || !worked {
			return false
		}
	}
	c.states[r.String()] = c.whereabouts().State
	return true
}

// pressTwice presses a control, and then its opposite or the same again. It returns the kinds that this has shown.
func (c *controlTour) pressTwice(kind foundKind) (further []foundKind, wasThere bool) {
	if !regexp.MustCompile(*controlKinds).MatchString(kind.Kind) {
		return nil, true
	}
	if !c.travel(kind.route) {
		c.t.Logf("the way to %s is gone: %v", kind.Kind, kind.route)
		return nil, false
	}
	return c.pressTwiceHere(kind)
}

func (c *controlTour) pressTwiceHere(kind foundKind) (further []foundKind, wasThere bool) {
	const mostPresses = 4
	here := kind.route
	next := &controlPress{Kind: kind.Kind, Arrivals: here.Arrivals}
	for i := 0; i < mostPresses && next.Kind != ""; i++ {
		was := c.whereabouts()
		isThere, worked := c.press(next)
		wasThere = wasThere || isThere
		if !worked {
			break
		}

		here = here.then(next.Kind)
		if now := c.whereabouts(); now.Document != was.Document {
			here = pageRoute{URL: now.URL}
		}
		further = append(further, c.kindsHere(here)...)
		next = callScript[*controlPress](c, fmt.Sprintf("controls.sequel(%d, %d)", next.ID, i))
	}

	return further, wasThere
}

// pageWhereabouts has a Document that tells one loaded or updated page from the next.
type pageWhereabouts struct {
	Document   float64
	URL, State string
}

func (c *controlTour) whereabouts() pageWhereabouts {
	return callScript[pageWhereabouts](c, "controls.whereabouts()")
}

// press makes one press, and fails the test if it does not do what is expected.
func (c *controlTour) press(p *controlPress) (wasThere, worked bool) {
	began := time.Now()
	c.presses++
	p.ID = c.presses
	c.download.Store(new(""))

	about := aboutControl{c.t, p.Kind}
	defer c.complaints.Check(about)
	wasThere, problem := c.operate(p)
	if !wasThere {
		c.t.Logf("%s is gone", p.Kind)
		return false, false
	}

	if problem == "" {
		problem = c.untilFine(func() string { return fmt.Sprintf("controls.verdict(%d, %q)", p.ID, *c.download.Load()) })
	}
	if problem != "" {
		about.Errorf("%s", problem)
		c.picture(fmt.Sprint("control-", p.ID))
	}
	c.t.Logf("%d: %s %q, %d ms", p.ID, p.Kind, p.Label, time.Since(began).Milliseconds())
	return true, problem == ""
}

// nextMove is the next thing to do for a press. See press.js.
type nextMove struct {
	Do, Text, Why string
	X, Y          float64
}

// operate moves the pointer and types as the page's script directs, until the control has been pressed.
func (c *controlTour) operate(p *controlPress) (wasThere bool, problem string) {
	request, err := json.Marshal(p)
	noError(c.t, err)

	for began := time.Now(); ; {
		switch m := callScript[nextMove](c, fmt.Sprintf("controls.move(%s)", request)); {
		case m.Do == "finish":
			return true, ""
		case m.Do == "give up":
			return false, ""
		case time.Since(began) > hangTimeout:
			return true, "cannot be pressed: " + m.Why
		case m.Do == "point":
			do(c.t, c.ctx, "point", chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, m.X, m.Y))
		case m.Do == "click": // press.js checks what it hits, because it must record the page at that very moment
			do(c.t, c.ctx, "click", chromedp.MouseClickXY(m.X, m.Y))
		case m.Do == "type":
			_, err := chromedp.Call(c.ctx, input.InsertText, input.InsertTextParams{Text: m.Text})
			noError(c.t, err)
		case m.Do == "keys":
			do(c.t, c.ctx, "press "+m.Text, chromedp.KeyEvent(keysNamed(m.Text)))
		}
	}
}

// keysNamed translates a key as KeyboardEvent.key names it, or several with spaces between them.
func keysNamed(names string) string {
	if names == " " {
		return names
	}
	for key, described := range kb.Keys {
		if len(names) > 1 && described.Key == names {
			return string(key)
		}
	}
	return strings.ReplaceAll(names, " ", "")
}

// pageFinding is what a script says of the page. Busy means that the page is about to change.
type pageFinding struct {
	Problem     string
	Busy, Final bool
}

// untilFine evaluates a script until it finds no problem, or returns the one that has lasted.
func (c *controlTour) untilFine(script func() string) (problem string) {
	began := time.Now()
	for atRest := began; ; {
		f := callScript[pageFinding](c, script())
		if f.Busy {
			atRest = time.Now()
		}
		if f.Problem == "" || f.Final || time.Since(atRest) > *controlPatience || time.Since(began) > hangTimeout {
			return f.Problem
		}
	}
}

func (c *controlTour) await(what, script string) {
	c.t.Helper()
	if problem := c.untilFine(func() string { return script }); problem != "" {
		c.picture("control-tour")
		c.t.Fatalf("waiting until %s: %s", what, problem)
	}
}

// callScript evaluates a script, in the next page if this one is left meanwhile.
func callScript[T any](c *controlTour, script string) T {
	c.t.Helper()
	for began := time.Now(); ; {
		result, err := chromedp.Run(c.ctx, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
		if err == nil {
			return result
		}
		if _, thrown := errors.AsType[*chromedp.ExceptionError](err); thrown || time.Since(began) > hangTimeout {
			c.t.Fatalf("%s: %v", script, err)
		}
	}
}

// aboutControl names a control in each error.
type aboutControl struct {
	testing.TB
	name string
}

func (a aboutControl) Errorf(format string, args ...any) {
	a.Helper()
	// The browser asks for that icon by itself when it shows JSON.
	if text := fmt.Sprintf(format, args...); !strings.HasSuffix(text, "/favicon.ico") {
		a.TB.Errorf("%s: %s", a.name, text)
	}
}
