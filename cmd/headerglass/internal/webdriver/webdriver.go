// Package webdriver lets a test use a page as a person does, in Chromium, Firefox or WebKit.
//
// It is a client of the few commands of W3C WebDriver that this takes. Tests that need only Chromium use
// web/browsertest, which can do much more.
package webdriver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/eventually"
)

// hangTimeout only detects a hang.
const hangTimeout = time.Minute

// Browser is a window with an empty profile. Its methods fail the test that started it.
type Browser struct {
	t       *testing.T
	session string // the URL that commands are sent below

	// Downloads is the directory in which the browser saves files.
	Downloads string
}

// object is a JSON object.
type object = map[string]any

// send sends a command to a driver, and decodes the value of its response into result, unless that is nil.
func send(method, url string, parameters object, result any) error {
	var body []byte
	if parameters != nil {
		var err error
		if body, err = json.Marshal(parameters); err != nil {
			return err
		}
	}
	request, err := http.NewRequest(method, url, bytes.NewReader(body))
	if err != nil {
		return err
	}

	response, err := (&http.Client{Timeout: 2 * hangTimeout}).Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	var envelope struct{ Value json.RawMessage }
	if err := json.NewDecoder(response.Body).Decode(&envelope); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %.500s", response.Status, envelope.Value)
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(envelope.Value, result)
}

func (b *Browser) post(command string, parameters object) {
	b.t.Helper()
	if err := send(http.MethodPost, b.session+command, parameters, nil); err != nil {
		b.t.Fatalf("%s %v: %v", command, parameters, err)
	}
}

// Open loads a page.
func (b *Browser) Open(url string) {
	b.t.Helper()
	b.post("/url", object{"url": url})
}

// Back presses the browser's Back button.
func (b *Browser) Back() {
	b.t.Helper()
	b.post("/back", object{})
}

// Forward presses the browser's Forward button.
func (b *Browser) Forward() {
	b.t.Helper()
	b.post("/forward", object{})
}

// Reload presses the browser's Reload button.
func (b *Browser) Reload() {
	b.t.Helper()
	b.post("/refresh", object{})
}

// Resize sets the size of the window, which includes the browser's own bars.
func (b *Browser) Resize(width, height int) {
	b.t.Helper()
	b.post("/window/rect", object{"width": width, "height": height})
}

// InOtherTab takes steps in a new tab, and closes it. The tab has a window of its own, or WebKit's pointer would hang.
func (b *Browser) InOtherTab(steps func()) {
	b.t.Helper()

	var first string
	var other struct{ Handle string }
	must(b.t, send(http.MethodGet, b.session+"/window", nil, &first))
	must(b.t, send(http.MethodPost, b.session+"/window/new", object{"type": "window"}, &other))
	b.post("/window", object{"handle": other.Handle})

	steps()

	must(b.t, send(http.MethodDelete, b.session+"/window", nil, nil))
	b.post("/window", object{"handle": first})
}

// Screenshot returns what the window shows, as PNG.
func (b *Browser) Screenshot() (png []byte, err error) {
	err = send(http.MethodGet, b.session+"/screenshot", nil, &png)
	return png, err
}

// shorthands can be used in every expression.
const shorthands = `const $ = (selector) => document.querySelector(selector), $$ = (selector) => [...document.querySelectorAll(selector)];`

func (b *Browser) evaluate(expression string, result any) error {
	script := object{"script": shorthands + "return (" + expression + ");", "args": []any{}}
	return send(http.MethodPost, b.session+"/execute/sync", script, result)
}

// Eval returns the value of a JavaScript expression. In it, $ finds the first element of a selector, and $$ all.
func Eval[T any](b *Browser, expression string) (value T) {
	b.t.Helper()
	if err := b.evaluate(expression, &value); err != nil {
		b.t.Fatalf("%s: %v", expression, err)
	}
	return value
}

// Await waits until an expression, converted to a string, is want as fmt prints it. An expression that throws is
// evaluated again, because its page may be loading.
func (b *Browser) Await(what, expression string, want any) {
	b.t.Helper()
	eventually.Equal(b.t, hangTimeout, what, func() (value string) {
		if err := b.evaluate("String("+expression+")", &value); err != nil {
			return err.Error()
		}
		return value
	}, fmt.Sprint(want))
}
