package browsertest

import (
	"context"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
)

// Lazy starts a Chromium when the first test asks for it, and reuses it for later tests. The zero value is ready to use.
// Stop it in TestMain.
type Lazy struct {
	inUse   sync.Mutex // held by the test that has a tab
	browser context.Context
	stop    func()
}

// Tab is like [Start]. The tab shares no cookies, storage or cache with earlier ones.
//
// The windows of one browser compete for the focus and the clipboard. So while a test has a tab, each other caller gets
// a Chromium of its own.
func (l *Lazy) Tab(t testing.TB) context.Context {
	t.Helper()
	path := require(t)
	if !l.inUse.TryLock() {
		return Start(t)
	}
	t.Cleanup(l.inUse.Unlock)

	if l.browser == nil {
		l.browser, l.stop = launch(t, path)
	}
	tab, closeTab := chromedp.NewContext(l.browser, chromedp.WithNewBrowserContext())
	t.Cleanup(closeTab)
	if err := chromedp.Do(tab); err != nil {
		t.Fatal(err)
	}
	return tab
}

// Stop ends the browser if it was started.
func (l *Lazy) Stop() {
	if l.stop != nil {
		l.stop()
	}
}
