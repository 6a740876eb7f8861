package main

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// Escape comes at the first moment after the message has been put in its place.
func TestNodeAMessageThatIsClosedAsItArrivesStaysClosed(t *testing.T) {
	testtier.Exhaustive(t)
	_, site := serveFailedOrders(t)
	u := visitList(t, site, "")
	u.use(rowCell(1))
	u.awaitTrue("a message is open", `document.documentElement.dataset.view === "message"`)

	u.runScript(`(() => {
		const escape = () => document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "Escape", bubbles: true }));
		new MutationObserver((_, observer) => {
			observer.disconnect();
			escape();
			setTimeout(() => (window.swapped = true), 50);
		}).observe(document.querySelector("#inspector"), { childList: true });
		return true;
	})()`)
	u.use(rowCell(2))

	u.awaitTrue("the next one has arrived", `window.swapped === true`)
	u.is(`document.documentElement.dataset.view`, "list")
	u.is(`location.pathname.includes("/m/")`, "false")
}
