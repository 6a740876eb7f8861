package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/demoserver"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
	"github.com/headerglass/headerglass/web/sources"
)

var pictures = flag.String("pictures", "", "directory that TestDemoTellsItsIncident writes the README's picture to")

// evening serves the demo's estate as it was from 20:00 to 22:00, with 5,000 messages in the queue
// of jobs. At 21:00 a release of one of their publishers began to write retries as text, and one
// message there is damaged.
func evening(t *testing.T) (site, customer string) {
	t.Helper()
	start := time.Date(2026, 11, 30, 20, 0, 0, 0, time.UTC)
	const jobs, length = "jobs", 2 * time.Hour
	writers := map[string]*archive.Writer{}
	var cfg web.Config
	for _, name := range []string{jobs, traffic.Orders, traffic.Retry, traffic.Dead, traffic.Events} {
		a := archive.New(archive.Config{Origin: archive.Origin{Source: name, Queue: name}})
		writers[name] = a.Writer()
		cfg.Sources = append(cfg.Sources, sources.Source{
			Name: name, Archive: a,
			Status: func() source.Status {
				return source.Status{State: source.Consuming, Mode: source.Demo, Name: name}
			},
		})
	}
	put := func(queue string, at time.Time, m demoserver.Message) {
		w := writers[queue]
		w.Begin(&wire.Delivery{
			Exchange: []byte(m.Exchange), RoutingKey: []byte(m.RoutingKey), Redelivered: m.Redelivered,
			Header: m.Header, BodySize: uint64(len(m.Body)),
		}, at)
		w.Body(m.Body)
		w.Commit()
	}
	estate := traffic.NewEstate(1)
	for i := range 5000 {
		at := start.Add(length / 5000 * time.Duration(i))
		for _, d := range estate.Next().Deliveries {
			put(d.Queue, at, d.Message)
		}
		app := []string{"scheduler", "mailer", "billing"}[i%3]
		table := encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", []string{"acme", "globex"}[i%2])
			switch {
			case i == 1234:
				e.Value("retries", 'Z', []byte{1}) // a tag that nobody knows
			case app == "billing" && at.Hour() >= 21:
				e.Str("retries", fmt.Sprint(i%4))
			default:
				e.Int32("retries", int32(i%4))
			}
		})
		put(jobs, at, demoserver.Message{Exchange: "jobs", RoutingKey: "run", Header: wire.AppendContentHeaderPayload(nil, 0,
			wire.Property{Name: "headers", Raw: table}, wire.Property{Name: "app_id", Raw: []byte(app)})})
	}
	cfg.Now = func() time.Time { return start.Add(length) }
	cfg.QueryBudget = time.Minute
	s, err := web.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	served := httptest.NewServer(s)
	t.Cleanup(func() { served.Close(); s.Close() })
	dead := getJSON[told](t, served.URL+"/s/orders.dlq/api/messages?cols=customer&limit=1")
	return served.URL, dead.Messages[0].Columns.Customer.Value
}

// newcomer does what somebody does who sees the page and has read nothing, and counts the steps.
type newcomer struct {
	t     *testing.T
	ctx   context.Context
	site  string
	steps int

	unwatch func() // set by visit
}

// begin opens the first page.
func (p *newcomer) begin() {
	p.t.Helper()
	p.steps = 0
	do(p.t, p.ctx, "open the first page", navigate(p.site+"/"))
	until(p.t, p.ctx, "it is there", `document.readyState === "complete" && document.querySelector("#rows a") !== null`)
}

// within is how many steps a job may take.
func (p *newcomer) within(most int) {
	p.t.Helper()
	if p.steps > most {
		p.t.Errorf("%d steps, want %d at most", p.steps, most)
	}
}

// click follows a link, and waits for where it leads.
func (p *newcomer) click(words string) {
	p.t.Helper()
	here := eval[string](p.t, p.ctx, "location.href")
	p.hit(words)
	until(p.t, p.ctx, "what "+words+" leads to", fmt.Sprintf(`location.href !== %q && document.readyState === "complete"`, here))
}

// clickType filters by one of the types of the header whose values are shown.
func (p *newcomer) clickType(name string) {
	p.t.Helper()
	p.hitAmong("#facet .types a.has", name)
	until(p.t, p.ctx, "the list is filtered", `location.search.includes("type%28") && !!document.querySelector("#keys[data-ready]")`)
}

// hit presses the mouse on the first link, button or option with these words, in it or beside the
// pointer, that can be seen without scrolling. It waits until there is one.
func (p *newcomer) hit(words string) {
	p.t.Helper()
	p.hitAmong("a, button, [role=option]", words)
}

func (p *newcomer) hitAmong(selector, words string) {
	p.t.Helper()
	p.steps++
	spot := fmt.Sprintf(`(() => {
		const has = (text) => `+"` ${text.replace(/\\s+/g, \" \")} `.includes(` ${%q} `)"+`;
		for (const e of document.querySelectorAll(%q)) {
			const box = e.getBoundingClientRect();
			const x = box.x + Math.min(box.width / 2, 60), y = box.y + box.height / 2;
			if (box.width && has(e.innerText + " " + e.title) && e.contains(document.elementFromPoint(x, y))) return { element: e, x, y };
		}
		return null;
	})()`, words, selector)

	// A live panel may reorder its entries until the pointer is on it, so aim again from there.
	do(p.t, p.ctx, "click "+words, browsertest.ClickElement(`document.readyState === "complete" && `+spot))
}

// sees waits until each of the texts can be seen without scrolling.
func (p *newcomer) sees(texts ...string) {
	p.t.Helper()
	for _, text := range texts {
		until(p.t, p.ctx, "somebody reads "+text, fmt.Sprintf(`(() => {
			const all = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
			while (all.nextNode()) {
				if (!all.currentNode.data.includes(%q)) continue;
				const part = document.createRange();
				part.selectNode(all.currentNode);
				const box = part.getBoundingClientRect();
				const top = document.elementFromPoint(box.x + 2, box.y + box.height / 2);
				if (box.width && top?.contains(all.currentNode)) return true;
			}
			return false;
		})()`, text))
	}
}

// picture keeps what is seen for the README, where that is asked for.
func (p *newcomer) picture(name string) {
	p.t.Helper()
	if *pictures == "" {
		return
	}
	png, err := chromedp.Run(p.ctx, chromedp.CaptureScreenshot())
	if err == nil {
		err = os.WriteFile(filepath.Join(*pictures, name+".png"), png, 0o644)
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

// press presses a key together with Ctrl, which does what it does in every program.
func (p *newcomer) press(key, does string) {
	p.t.Helper()
	p.steps++
	press := input.DispatchKeyEventParams{Modifiers: 2, Key: key, Code: "Key" + strings.ToUpper(key)}
	for _, kind := range []input.DispatchKeyEventType{"rawKeyDown", "keyUp"} {
		press.Type, press.Commands = kind, nil
		if kind == "rawKeyDown" {
			press.Commands = []string{does}
		}
		if _, err := chromedp.Call(p.ctx, input.DispatchKeyEvent, press); err != nil {
			p.t.Fatal(err)
		}
	}
}

// Each job of a bad night takes few steps, on what a person sees, without scrolling.
func TestJobsTakeFewSteps(t *testing.T) {
	testtier.Exhaustive(t)
	ctx, cancel := context.WithTimeout(browsertest.Start(t), browserTimeout)
	defer cancel()
	site, customer := evening(t)
	if err := browsertest.Viewport(ctx, 1440, 900, "light"); err != nil {
		t.Fatal(err)
	}
	var complaints browsertest.Complaints
	if err := complaints.Listen(ctx); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	saved, err := browsertest.Downloads(ctx, dir)
	if err != nil {
		t.Fatal(err)
	}
	job := func(name string, do func(p *newcomer)) {
		t.Run(name, func(t *testing.T) {
			p := &newcomer{t: t, ctx: ctx, site: site}
			p.begin()
			do(p)
		})
	}
	job("kind and reason of dead letters", func(p *newcomer) {
		p.click("orders.dlq")
		p.click("Breakdown")
		p.sees("checkout", "OrderPlaced", "Dead-letter reasons", "rejected", "timeout calling payments after #")
		p.within(2)
	})
	job("the headers of a dead letter", func(p *newcomer) {
		p.click("orders.dlq")
		p.click("108") // the number of no header
		p.sees("x-death", "Clients", "checkout")
		p.within(2)
	})
	job("who writes retries as text", func(p *newcomer) {
		p.click("retries")
		p.clickType("longstr")
		p.click("app_id")
		p.sees("billing")
		p.within(3)
	})
	job("bytes of the poison message", func(p *newcomer) {
		p.click("Show the damaged messages")
		p.click("1,235")
		p.hitAmong("summary", "Other downloads")
		p.hit("message.zip")
		select {
		case file := <-saved:
			got, err := os.ReadFile(filepath.Join(dir, file.GUID))
			if err != nil || !bytes.Equal(got, get(p.t, site+"/s/jobs/m/1235/message.zip", http.StatusOK)) {
				p.t.Errorf("%s is not the message (%v)", file.Name, err)
			}
		case <-ctx.Done():
			p.t.Fatal("nothing was saved")
		}
		p.within(4)
	})
	job("a value that one half remembers", func(p *newcomer) {
		do(p.t, ctx, "begin to type", browsertest.Click("#q"), chromedp.KeyEvent("$app_id = sched"))
		p.hit("scheduler")
		do(p.t, ctx, "press Enter", chromedp.KeyEvent(kb.Enter))
		until(p.t, ctx, "a third of the 5,000 jobs match",
			`document.querySelector("#total strong")?.textContent.replace(/\D/g, "") === "1667"`)
	})
	job("what changed since 21:00", func(p *newcomer) {
		p.click("Breakdown")
		p.click("21:00")
		p.sees("What changed since 21:00", "retries", "appeared")
		p.within(2)
	})
	t.Run("the story of a customer", func(t *testing.T) {
		p := &newcomer{t: t, ctx: ctx, site: site}
		do(t, ctx, "a ticket", navigate("data:text/html,<input autofocus value="+customer+">"), browsertest.Focus("input"))
		p.press("a", "selectAll")
		p.press("c", "copy")
		p.begin()
		p.press("v", "paste")
		p.steps++
		do(t, ctx, "press Enter", chromedp.KeyEvent(kb.Enter))
		p.sees("Show as steps")
		p.click("Show as steps")
		p.sees("added", "x-death", "orders.retry", "orders.dlq", "events")
		p.within(3)
	})
	complaints.Check(t)
}
