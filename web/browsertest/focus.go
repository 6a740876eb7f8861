package browsertest

import (
	"context"
	"fmt"

	"github.com/chromedp/chromedp"
)

// focusScript throws to be evaluated again, because a page without JavaScript runs no animation frames.
const focusScript = `((element) => {
	if (document.readyState === "loading") throw new Error("the page is loading");
	element.focus();
	if (document.activeElement !== element) throw new Error("it does not take the focus");
	return true;
})(document.querySelector(%q))`

// Focus waits until the first element that matches a CSS selector takes the focus.
//
// It finds and focuses in one evaluation. chromedp.Focus takes two calls, and fails if the page replaces the element or
// finishes loading between them.
func Focus(selector string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Run(ctx, Until[bool](fmt.Sprintf(focusScript, selector)))
		return err
	})
}

// SendKeys is [Focus], and then types the keys.
func SendKeys(selector, keys string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		return chromedp.Do(ctx, Focus(selector), chromedp.KeyEvent(keys))
	})
}
