package browsertest

import (
	"net/url"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

func TestSendKeys(t *testing.T) {
	ctx := Start(t)
	for name, script := range map[string]string{
		"without JavaScript": "",
		"shown later":        `field.hidden = true; setTimeout(() => field.hidden = false, 100)`,
		"added later":        `const late = field; late.remove(); setTimeout(() => document.body.append(late), 100)`,
		"replaced meanwhile": `setInterval(() => document.activeElement === field || field.replaceWith(field.cloneNode()))`,
	} {
		t.Run(name, func(t *testing.T) {
			scripts := emulation.SetScriptExecutionDisabledParams{Value: script == ""}
			if _, err := chromedp.Call(ctx, emulation.SetScriptExecutionDisabled, scripts); err != nil {
				t.Fatal(err)
			}

			page := "data:text/html," + url.PathEscape("<input id=field><script>"+script+"</script>")
			if err := chromedp.Do(ctx, chromedp.Navigate(page), SendKeys("#field", "acme")); err != nil {
				t.Fatal(err)
			}
			if got, err := chromedp.Run(ctx, chromedp.Evaluate[string]("field.value")); err != nil || got != "acme" {
				t.Errorf("got %q, %v", got, err)
			}
		})
	}
}
