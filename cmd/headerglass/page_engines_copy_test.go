package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/eventually"
)

// pasted returns what the clipboard holds. It pastes into a field of its own, because the search box would join lines.
func (j *engineJourney) pasted() string {
	j.t.Helper()
	j.run(`const focused = document.activeElement;
		const field = document.body.appendChild(document.createElement("textarea"));
		field.style.cssText = "position: fixed; top: 0";
		window.pasted = null;
		field.onpaste = (event) => {
			window.pasted = event.clipboardData.getData("text/plain");
			event.preventDefault();
			event.stopPropagation();
			field.remove();
			focused.focus({ preventScroll: true });
		};
		field.focus();`)
	j.TypeWith(webdriver.Control, "v")
	j.Await("something is pasted", `window.pasted !== null`, true)
	return webdriver.Eval[string](j.Browser, `window.pasted`)
}

func (j *engineJourney) run(statements string) {
	j.t.Helper()
	webdriver.Eval[any](j.Browser, "(() => {"+statements+"})()")
}

// copied returns the clipboard after the page has confirmed a copy. The confirmation alone proves nothing.
func (j *engineJourney) copied(what string) string {
	j.t.Helper()
	j.awaitToast(what + " copied")
	return j.pasted()
}

func (j *engineJourney) awaitToast(text string) {
	j.t.Helper()
	j.Await("the page says how the copy went", `$("#toast").textContent`, text)
	j.run(`$("#toast").textContent = ""`)
}

func (j *engineJourney) wantCopied(what, want string) {
	j.t.Helper()
	if j.engine != webdriver.Chromium { // the others paste the line ends of their system
		want = strings.ReplaceAll(want, "\r\n", "\n")
	}
	if got := j.copied(what); got != want {
		j.t.Errorf("%s: pasted %d bytes %.200q, want %d bytes %.200q", what, len(got), got, len(want), want)
	}
}

// The page shows only the start of these, so a copy must fetch them.
func longStackTrace() string {
	return strings.Repeat("   at Shop.Käufer.Consume() in /src/Consumer.cs:line 42\r\n", 1200)
}

func longBody() string { return strings.Repeat("ORD-48000;Zürich;12.50\r\n", 400) }

// publishHardToCopy publishes an order with a long header and a long body.
func (j *engineJourney) publishHardToCopy() ordinaryMessage {
	m := j.data.order(len(j.sent))
	m.body = longBody()
	m.properties["content_type"] = "text/csv"
	maps.Copy(m.headers, map[string]any{"stack": longStackTrace(), "note": "two\r\nlines", "tags": []any{"vip"}})
	j.publish(m)
	return m
}

func (j *engineJourney) copyEverything() {
	m := j.publishHardToCopy()
	j.openNewest()
	j.copyValues(m)
	j.copyFetchedValues(m)

	j.Click("#message-menu summary", "")
	j.Click("#link", "")
	j.wantCopied("Link to this message", j.site+webdriver.Eval[string](j.Browser, `$("#link").dataset.link`))

	j.copyBytes()
	j.copyDecodedBody()

	j.Click("#message-menu summary", "")
	j.Click("#message-menu a", "As code")
	j.Click(".copycode", "")
	j.wantCopied("Code", webdriver.Eval[string](j.Browser, `$("pre.code").textContent`))
}

func (j *engineJourney) copyValues(m ordinaryMessage) {
	j.clickTool(headerRow("note"), ".copy")
	j.wantCopied("Value", "two\r\nlines")

	j.clickTool(headerRow("tags"), ".copy")
	j.wantCopied("JSON", "[\n  \"vip\"\n]")

	j.clickTool(headerRow("region"), "summary")
	j.Click(headerRow("region")+".copypath", "")
	j.wantCopied("Path", "region")

	j.Click(headerRow("traceparent")+".type", "")
	j.Type("y")
	j.wantCopied("Value", fmt.Sprint(m.headers["traceparent"]))

	j.clickTool(".props tr[data-path='$message_id'] ", ".copy")
	j.wantCopied("Value", fmt.Sprint(m.properties["message_id"]))
}

func (j *engineJourney) copyFetchedValues(m ordinaryMessage) {
	const stack, body = "#tree tr[data-path=stack] ", "#body > .section-head .copy"
	j.Await("these copies need a request", fmt.Sprintf(`[%q, %q].every((button) => $(button).dataset.url)`, stack+".copy", body), true)

	j.clickTool(stack, ".copy")
	j.wantCopied("Value", longStackTrace())

	j.Click(body, "")
	j.wantCopied("Body", m.body)

	j.Click("#copy-headers", "")
	var headers map[string]any
	if err := json.Unmarshal([]byte(j.copied("JSON")), &headers); err != nil || len(headers) != len(m.headers) || headers["stack"] != longStackTrace() {
		j.t.Errorf("pasted %d headers (%v), want all %d", len(headers), err, len(m.headers))
	}
}

func (j *engineJourney) copyBytes() {
	const field = "\x04noteS\x00\x00\x00\x0atwo\r\nlines"

	j.Click(".panetabs [data-pane=raw]", "")
	j.PointAt("#hex", "")
	j.Click(headerRow("note")+".type", "")
	for _, form := range []struct{ button, name, want string }{
		{"hex", "hex", fmt.Sprintf("% x", field)},
		{"ascii", "ASCII", ".noteS....two..lines"},
		{"base64", "base64", base64.StdEncoding.EncodeToString([]byte(field))},
	} {
		j.Click(".copyas [data-as="+form.button+"]", "")
		j.wantCopied(fmt.Sprintf("%d bytes as %s", len(field), form.name), form.want)
	}

	// This field goes on beyond the bytes that are shown.
	j.Click(headerRow("stack")+".type", "")
	j.Click(".copyas [data-as=base64]", "")
	long := binary.BigEndian.AppendUint32([]byte("\x05stackS"), uint32(len(longStackTrace()))) // #nosec G115 -- 70 KB
	long = append(long, longStackTrace()...)
	j.wantCopied(kit.Plural(len(long), "byte")+" as base64", base64.StdEncoding.EncodeToString(long))
}

func (j *engineJourney) copyDecodedBody() {
	const text = "a compressed order"

	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write([]byte(text))
	noError(j.t, errors.Join(err, w.Close()))

	m := j.data.order(len(j.sent))
	m.body = compressed.String()
	m.properties["content_encoding"] = "gzip"
	j.publish(m)

	j.openNewest()
	j.Click(".panetabs [data-pane=open]", "")
	j.Click(".inside .copy", "")
	j.wantCopied("Decoded body", text)
}

// withoutClipboard makes a page what it is over plain HTTP. Only Chromium can be given a host name for that.
const withoutClipboard = `delete Navigator.prototype.clipboard;`

func (j *engineJourney) copyWithoutClipboard() {
	m := j.publishHardToCopy()
	j.openNewest()
	j.run(withoutClipboard)
	j.copyValues(m)
	j.copyFetchedValues(m)
	j.copySelectedBytes()
}

func (j *engineJourney) failToCopy() {
	const refuseCopies = `document.execCommand = () => false;
		if (navigator.clipboard) navigator.clipboard.write = navigator.clipboard.writeText = () => Promise.reject(new Error("denied"));`

	for _, prepare := range []string{"", withoutClipboard} {
		j.openNewest()
		j.run(prepare + `$("#body .copy").dataset.url = "/m/1?part=nothing";`)
		j.Click("#body .copy", "")
		j.awaitToast("Not copied: headerglass did not send it")

		j.run(refuseCopies)
		for _, header := range []string{"note", "stack"} {
			j.clickTool(headerRow(header), ".copy")
			j.awaitToast("Not copied: the browser did not allow it")
		}
	}
}

// selectBytes selects the first n bytes of the open message's headers, with a key press for each.
func (j *engineJourney) selectBytes(n int) {
	j.t.Helper()
	j.Click(".panetabs [data-pane=raw]", "")
	j.Click(`#hex b[data-o="0"]`, "")
	j.Type(webdriver.Home)
	j.TypeWith(webdriver.Shift, strings.Repeat(webdriver.ArrowRight, n-1))
	j.Await("the address has the selection", `new URL(location).searchParams.get("b")`, fmt.Sprint("0-", n-1))
}

func (j *engineJourney) copySelectedBytes() {
	j.selectBytes(4)
	want := webdriver.Eval[string](j.Browser, `$("#hex .hh").textContent.slice(0, 11)`)
	j.TypeWith(webdriver.Control, "c")
	j.wantCopied("4 bytes as hex", want)
}

// selectManyBytes presses more keys than Safari allows changes of the address.
func (j *engineJourney) selectManyBytes() {
	const n = 150

	j.publishOrders(1, nil)
	j.openNewest()
	j.selectBytes(n)
	j.TypeWith(webdriver.Control, "c")
	if got := j.copied(fmt.Sprint(n, " bytes as hex")); len(strings.Fields(got)) != n {
		j.t.Errorf("pasted %.200q, want %d bytes", got, n)
	}
	j.picture("bytes")

	j.Click("#inspector a[rel=next]", "")
	j.Await("another message can be opened", `$("#inspector article").dataset.seq`, len(j.sent)-1)
}

// copyCommands is for an explorer that allows no actions, and offers their commands.
func (j *engineJourney) copyCommands() {
	const command = `$("#command").textContent`

	j.Open(j.site + "/actions")
	j.Click(".copyline", "")
	j.wantCopied("Command", webdriver.Eval[string](j.Browser, command))
	j.CheckErrors()

	// An explorer that holds messages copies the command while it loads the next page.
	j.broker.fill(j.t, "held", false, nil, 1)
	site := j.explore("127.0.0.1", "held", "--mode", "peek")
	awaitRead(j.t, site, 1)
	j.Open(site + "/actions")
	j.Await("the button has its script", `document.readyState`, "complete")
	j.Click("#release", "")
	j.PointAt("#released", "")
	eventually.Equal(j.t, hangTimeout, "the command is copied", j.pasted, webdriver.Eval[string](j.Browser, command))
}
