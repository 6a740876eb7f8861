package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/web/browsertest"
)

// takeGuidePicture follows a guide's steps on the page, and saves what they lead to.
func takeGuidePicture(t *testing.T, name, site string) {
	if name == guidePrefix+"browse" { // the README shows it too
		site = demoOfFive(t)
	}
	user := &newcomer{t: t, ctx: browsertest.Start(t), site: site, unwatch: func() {}}
	noError(t, browsertest.Viewport(user.ctx, 1280, 720, "light"))
	do(t, user.ctx, "log in", navigate(strings.Replace(site, "//", "//alice:secret@", 1)))
	user.open("/")
	defer user.leave()

	switch strings.TrimPrefix(name, guidePrefix) {
	case "browse":
		until(t, user.ctx, "a screenful", `document.querySelectorAll("#rows tr[data-seq]").length > 120`)
		user.open("/s/orders/?facet=app-version&facet=tenant")
		user.tick("acme", "tenant = 'acme'")
		user.tick("globex", "tenant IN ('acme', 'globex')")
		user.saveGuidePicture(guidePrefix + "facets")

		user.open("/")
		do(t, user.ctx, "open a message", chromedp.Click("#rows tr:nth-child(5) a"))
		user.reads("#inspector", "event-version")
	case "find":
		user.reads("#cause-list", "was int32")
		user.find("ORD-1042")
		do(t, user.ctx, "open the match", chromedp.Click("#rows a"))
		user.hit("Body")
		user.reads("#inspector", "ORD-1042")
	case "route":
		do(t, user.ctx, "open a message", chromedp.Click(`#rows [data-seq="38"] a`))
		user.hit("Route")
		user.reads("#inspector", "billing")
	case "failures":
		user.reads("#cause-list", "was int32")
		user.click("ClassCastException")
		user.reads("#explanations", "retries")
	case "redrive":
		user.reads("#cause-list", "was int32")
		user.click("ClassCastException")
		user.click("Redrive them as int32…")
		user.reads("main", "Try 5")
	case "team":
		user.reads("#dead-letters", "180")
	}

	user.pointAt(2, 2)
	user.saveGuidePicture(name)
}

func (p *newcomer) saveGuidePicture(name string) {
	picture, err := chromedp.Run(p.ctx, chromedp.CaptureScreenshot())
	noError(p.t, err)
	noError(p.t, os.WriteFile(filepath.Join(manualDir, name+".png"), picture, 0o600))
}
