package web

import (
	"bytes"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/web/budget"
)

// from is a request of an address, as the server sees it once it has told who sent it.
func from(addr string, r *http.Request) *http.Request {
	r.RemoteAddr = addr + ":1"
	return r
}

// ask answers a request and returns the status.
func (f *fixture) ask(r *http.Request) int {
	w := httptest.NewRecorder()
	f.ServeHTTP(w, r)
	return w.Code
}

// However much one address has made for it, another's page is made at once.
func TestConcurrentPagesWaitForTheirOwnAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.add(message{key: "k"})
		f.pages.Limits = budget.Limits{All: 8, Each: 2, Line: 1, Wait: pageWait}
		hog := budget.For(t.Context(), "192.0.2.66/32")
		for range 2 {
			if _, err := f.pages.Acquire(hog); err != nil {
				t.Fatal(err)
			}
		}
		page := func(addr string) *http.Request {
			return from(addr, httptest.NewRequest(http.MethodGet, "http://localhost/", nil))
		}
		begin := time.Now()
		if status := f.ask(page("192.0.2.9")); status != http.StatusOK || time.Since(begin) != 0 {
			t.Errorf("another address: status %d after %v", status, time.Since(begin))
		}
		go f.ask(page("192.0.2.66"))
		synctest.Wait()
		if status := f.ask(page("192.0.2.66")); status != http.StatusServiceUnavailable || time.Since(begin) != 0 {
			t.Errorf("one more in a full line: status %d after %v", status, time.Since(begin))
		}
		if held := heldBy(f); held != 0 {
			t.Errorf("%d bytes for pages that are not begun", held)
		}
		time.Sleep(pageWait)
		synctest.Wait()
		if status := f.ask(page("192.0.2.66")); status != http.StatusServiceUnavailable ||
			time.Since(begin) != 2*pageWait {
			t.Errorf("nothing becomes free: status %d after %v", status, time.Since(begin))
		}
	})
}

func TestAPageWaitsForTheSlowPagesOfItsAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const slowPage = 10 * time.Second
		f := newFixture(t)
		f.add(message{key: "k"})
		for range f.pages.Each {
			release, err := f.pages.Acquire(budget.For(t.Context(), "192.0.2.9/32"))
			if err != nil {
				t.Fatal(err)
			}
			time.AfterFunc(slowPage, release)
		}

		begin := time.Now()
		status := f.ask(from("192.0.2.9", httptest.NewRequest(http.MethodGet, "http://localhost/", nil)))
		if status != http.StatusOK || time.Since(begin) != slowPage {
			t.Errorf("status %d after %v", status, time.Since(begin))
		}
	})
}

// Who has too many requests under way gets no body, which could be left unread; others are
// answered.
func TestRequestsUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		f.admitted = budget.NewTurns(budget.Limits{All: 100, Each: 1, Wait: time.Second})
		if _, err := f.admitted.Acquire(budget.For(t.Context(), "192.0.2.66/32")); err != nil {
			t.Fatal(err)
		}
		w := httptest.NewRecorder()
		f.ServeHTTP(w, from("192.0.2.66", httptest.NewRequest(http.MethodGet, "http://localhost/healthz", nil)))
		if w.Code != http.StatusServiceUnavailable || w.Body.Len() > 0 || w.Header().Get("Retry-After") == "" {
			t.Errorf("status %d, %q, %v", w.Code, w.Body, w.Header())
		}
		other := from("192.0.2.9", httptest.NewRequest(http.MethodGet, "http://localhost/healthz", nil))
		if status := f.ask(other); status != http.StatusOK {
			t.Errorf("another address: status %d", status)
		}
	})
}

// An upload that drips in has no turn before it is there, and gives its bytes up when others want
// them.
func TestUploadsArriveFirst(t *testing.T) {
	f := newFixture(t, func(c *Config, _ *archiveConfig) { c.Budget = 10 << 20 })
	f.pages.Limits = budget.Limits{All: 1, Each: 1}
	var form bytes.Buffer
	m := multipart.NewWriter(&form)
	_ = m.WriteField("bytes", "00000000")
	_ = m.Close()
	whole := form.Bytes()
	read, write := io.Pipe()
	r := httptest.NewRequest(http.MethodPost, "http://localhost/inspect", read)
	r.Header.Set("Content-Type", m.FormDataContentType())
	status := make(chan int)
	go func() { status <- f.ask(from("192.0.2.66", r)) }()
	if _, err := write.Write(whole[:10]); err != nil {
		t.Fatal(err)
	}
	release, err := f.pages.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	release()
	if _, err := write.Write(whole[10:]); err != nil {
		t.Fatal(err)
	}
	write.Close()
	if got := <-status; got != http.StatusSeeOther {
		t.Errorf("status %d", got)
	}
}

func TestAnUploadThatGivesWayWhileItWaitsIsToldToRetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 10 << 20
		f := newFixture(t, func(c *Config, _ *archiveConfig) { c.Budget = size })
		f.pages.Limits = budget.Limits{All: 1, Each: 1}
		if _, err := f.pages.Acquire(t.Context()); err != nil {
			t.Fatal(err)
		}
		status := make(chan int, 1)
		go func() {
			status <- f.ask(from("192.0.2.66", httptest.NewRequest(http.MethodPost, "http://localhost/inspect", nil)))
		}()
		synctest.Wait()

		if _, err := f.budget.Take(t.Context(), budget.Page, "192.0.2.9/32", size/2, nil); err != nil {
			t.Fatal(err)
		}
		if got := <-status; got != http.StatusServiceUnavailable {
			t.Errorf("status %d", got)
		}
	})
}

// With the budget full, eight new feeds of an address wait for it, and the next is refused at once.
func TestConcurrentFeedsBeyondEightAreRefusedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, func(c *Config, _ *archiveConfig) { c.Budget = 16 << 20 })
		hog := f.budget.Open(budget.Feed, "hog")
		for hog.TryGrow(1 << 10) {
		}
		feed := func(n int) int { // each has a filter of its own, as feeds with the same one share their bytes
			r := httptest.NewRequest(http.MethodGet, fmt.Sprintf("http://localhost/live?after=0&q=n%%3D%d", n), nil)
			r.Header = http.Header{
				"Origin": {"http://localhost"}, "Connection": {"Upgrade"}, "Upgrade": {"websocket"},
				"Sec-Websocket-Version": {"13"}, "Sec-Websocket-Key": {"MDEyMzQ1Njc4OWFiY2RlZg=="},
			}
			return f.ask(from("192.0.2.66", r))
		}
		const waiting = 8
		waited, begin := make(chan int, waiting), time.Now()
		for n := range waiting {
			go func() { waited <- feed(n) }()
		}
		synctest.Wait()
		if status := feed(waiting); status != http.StatusServiceUnavailable || time.Since(begin) != 0 || len(waited) != 0 {
			t.Errorf("the ninth: status %d after %v, and %d others have ended", status, time.Since(begin), len(waited))
		}
		for range waiting {
			if status := <-waited; status != http.StatusServiceUnavailable || time.Since(begin) != budget.Wait {
				t.Errorf("one that waited: status %d after %v", status, time.Since(begin))
			}
		}
	})
}
