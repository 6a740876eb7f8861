package main

import "testing"

// htmx reports a swap a moment after it has made it, and Escape can come in between.
func TestNodeAMessageThatIsClosedAsItArrivesStaysClosed(t *testing.T) {
	_, site := serveFailedOrders(t)
	u := visitList(t, site, "")
	u.use(rowCell(1))
	u.awaitTrue("a message is open", `document.documentElement.dataset.view === "message"`)

	u.runScript(`(() => {
		const escape = () => document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "Escape", bubbles: true }));
		document.addEventListener("htmx:after:settle", escape, { once: true });
		document.addEventListener("htmx:after:swap", () => (window.swapped = true));
		return true;
	})()`)
	u.use(rowCell(2))

	u.awaitTrue("the next one has arrived", `window.swapped === true`)
	u.is(`document.documentElement.dataset.view`, "list")
	u.is(`location.pathname.includes("/m/")`, "false")
}
