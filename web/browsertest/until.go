package browsertest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

const (
	untilTimeout  = 2 * time.Minute // only detects a hang
	untilInterval = 40 * time.Millisecond

	untilScript = `(async (look) => {
		for (;;) {
			const value = await look();
			if (value) return value;
			await new Promise(requestAnimationFrame);
		}
	})(() => (%s))`
)

// Until waits for a JavaScript expression to be truthy, and returns its value. It goes on waiting while the expression
// throws, and in the page that replaces this one.
//
// chromedp.Poll does neither. It also uses a cached execution context, which just after a navigation can still be
// that of the previous page.
func Until[T any](expression string) chromedp.Action[T] {
	withUserGesture := func(params *runtime.EvaluateParams) {
		gesture := true
		params.UserGesture = &gesture
	}
	wait := chromedp.Evaluate[T](fmt.Sprintf(untilScript, expression), chromedp.EvalAwaitPromise, withUserGesture)

	return func(ctx context.Context, tab *chromedp.Target) (T, error) {
		ctx, cancel := context.WithTimeout(ctx, untilTimeout)
		defer cancel()

		var last error
		for {
			value, err := wait(ctx, tab)
			if err == nil {
				return value, nil
			}
			if ctx.Err() != nil {
				return value, fmt.Errorf("waiting for %s: %w", expression, errors.Join(ctx.Err(), last))
			}

			last = err
			time.Sleep(untilInterval)
		}
	}
}
