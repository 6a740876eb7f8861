package views

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// The column of the marks is narrow if the first rows have none, and the label of a later one is only for screen readers.
func TestAMarkThatArrivesDoesNotWidenTheList(t *testing.T) {
	testtier.Exhaustive(t)
	b := newTab(t, 1280, 800)
	feed := newFeed(t)
	server := fixtureServer(t, feed.serve, feed.opens)
	b.do(chromedp.Navigate(server.URL + "/list"))
	<-feed.opens
	b.wait(`!!document.querySelector("#rows .mk.bad")`)

	b.text(`String(document.querySelector(".rows th.marks").classList.remove("some"))`)
	if over := b.text(`((list) => String(list.scrollWidth - list.clientWidth))(document.querySelector("#scroll"))`); over != "0" {
		t.Errorf("the list scrolls sideways by %s px", over)
	}
}
