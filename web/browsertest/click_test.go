package browsertest

import (
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestClick(t *testing.T) {
	const buttons = `<!doctype html><style>button { display: block; height: 40px; width: 200px }</style>
		<button id="other"></button><button id="wanted"></button>
		<script>
			const seen = [];
			for (const type of ["pointerdown", "click"]) {
				document.addEventListener(type, ({ target }) => target.id && seen.push(type + " " + target.id));
			}
			other.style.display = "none";
			const shift = () => (other.style.display = "");
		</script>`
	const once = "pointerdown wanted,click wanted"

	ctx := Start(t)
	for name, tc := range map[string]struct{ script, seen, failure string }{
		"below the window":        {script: `wanted.style.marginTop = "5000px"`, seen: once},
		"moves under the pointer": {script: `wanted.onpointerover = shift`, seen: once},
		"covered at first": {
			script: `other.style = "position: fixed"; wanted.scrollIntoView = () => other.remove()`,
			seen:   once,
		},
		"moves just before the press": {script: `addEventListener("browsertest-probe", shift)`, seen: once},
		"moves during the press":      {script: `wanted.onpointerdown = shift`, seen: "pointerdown wanted", failure: `id="other"`},
	} {
		t.Run(name, func(t *testing.T) {
			address := "data:text/html," + url.PathEscape(buttons+"<script>"+tc.script+"</script>")
			err := chromedp.Do(ctx, chromedp.Navigate(address), Click("#wanted"))
			if (err == nil) != (tc.failure == "") || (err != nil && !strings.Contains(err.Error(), tc.failure)) {
				t.Errorf("got the error %v, want %q", err, tc.failure)
			}

			seen, err := chromedp.Run(ctx, chromedp.Evaluate[string]("seen.join()"))
			if err != nil || seen != tc.seen {
				t.Errorf("the page saw %q (%v), want %q", seen, err, tc.seen)
			}
		})
	}
}
