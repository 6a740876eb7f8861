package browsertest

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

//go:embed click.js
var aimScript string

const (
	clickTimeout = time.Minute // only detects a hang
	aimInterval  = 40 * time.Millisecond

	// reportBinding is the function through which the page reports a press. Asking the page afterwards would not work,
	// because the click may have replaced it.
	reportBinding = "browsertestReport"
)

// Click clicks the first element that matches a CSS selector, with the pointer. It waits for the element, scrolls to it
// if necessary, points at it, and presses once it has stopped moving and nothing covers it.
//
// A live page can still move just before the press. Such a press is withheld from the page, and Click goes on waiting.
// Once the page has received a press there is never another: if the release lands elsewhere, Click fails.
func Click(selector string, options ...chromedp.MouseOption) chromedp.Action[chromedp.Void] {
	return ClickElement(fmt.Sprintf("document.querySelector(%q)", selector), options...)
}

// ClickElement is [Click] for the element that a JavaScript expression returns. The expression is evaluated several
// times, and is falsy while there is no element. To choose the point, it returns {element, x, y} in window coordinates.
func ClickElement(expression string, options ...chromedp.MouseOption) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		ctx, cancel := context.WithTimeout(ctx, clickTimeout)
		defer cancel()

		if _, err := chromedp.Call(ctx, runtime.AddBinding, runtime.AddBindingParams{Name: reportBinding}); err != nil {
			return err
		}
		for received := false; !received; {
			at, err := aimAt(ctx, expression, true)
			if err != nil {
				return err
			}
			if received, err = press(ctx, at, options); err != nil {
				return fmt.Errorf("clicking %s: %w", expression, err)
			}
		}
		return nil
	})
}

// PointAtElement is [ClickElement] without the press. It reveals controls that are shown only under the pointer.
func PointAtElement(expression string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		ctx, cancel := context.WithTimeout(ctx, clickTimeout)
		defer cancel()

		_, err := aimAt(ctx, expression, false)
		return err
	})
}

// aim is the result of click.js.
type aim struct {
	Point *struct {
		X float64 `json:"x"`
		Y float64 `json:"y"`
	} `json:"point"`
	Obstacle string `json:"obstacle"` // why the element cannot be pressed yet
	Guarded  bool   `json:"guarded"`  // the page will report the next press
}

// aimAt follows an element with the pointer until it is at the same point before and after a move. Chromium delivers
// a move with the next frame, so an element that stands still costs two evaluations and no sleep.
func aimAt(ctx context.Context, expression string, presses bool) (aim, error) {
	var last aim
	for first := true; ; first = false {
		previous, err := json.Marshal(last.Point)
		if err != nil {
			return aim{}, err
		}

		script := fmt.Sprintf("(%s)(() => (%s), %s, %t)", aimScript, expression, previous, presses)
		now, err := chromedp.Run(ctx, chromedp.Evaluate[aim](script))
		switch {
		case ctx.Err() != nil:
			return aim{}, fmt.Errorf("pointing at %s: %s: %w", expression, last.Obstacle, ctx.Err())
		case err != nil: // the element may be on the page that is replacing this one
			now = aim{Obstacle: err.Error()}
		case now.Obstacle == "":
			return now, nil
		}
		last = now

		if now.Point != nil {
			move := chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, now.Point.X, now.Point.Y)
			if err := chromedp.Do(ctx, move); err != nil {
				return aim{}, fmt.Errorf("pointing at %s: %s: %w", expression, now.Obstacle, err)
			}
		}
		if !first {
			time.Sleep(aimInterval)
		}
	}
}

// press presses and releases the button, and reports whether the page has received that.
func press(ctx context.Context, at aim, options []chromedp.MouseOption) (received bool, err error) {
	ctx, stopListening := context.WithCancel(ctx)
	defer stopListening()

	reports, err := listenForReports(ctx)
	if err != nil {
		return false, err
	}
	if err := chromedp.Do(ctx, chromedp.MouseClickXY(at.Point.X, at.Point.Y, options...)); err != nil {
		return false, err
	}
	if !at.Guarded {
		return true, nil
	}

	for {
		var report string
		select {
		case report = <-reports:
		case <-ctx.Done():
			return received, fmt.Errorf("the page has not reported the click: %w", ctx.Err())
		}

		switch report {
		case "pressed":
			received = true
		case "released", "withheld":
			return report == "released", nil
		case "replaced":
			if !received {
				return false, errors.New("the page was replaced just before the press")
			}
			return true, nil
		default:
			return true, fmt.Errorf("it moved during the press, and the button was released on %s", report)
		}
	}
}

// listenForReports returns what click.js reports, and "replaced" when the tab gets another page.
func listenForReports(ctx context.Context) (<-chan string, error) {
	const pressAndRelease = 2
	reports := make(chan string, pressAndRelease)
	add := func(report string) {
		select {
		case reports <- report:
		default: // a listener must not block
		}
	}

	return reports, chromedp.Listen(ctx, func(event any) {
		switch event := event.(type) {
		case *runtime.EventBindingCalled:
			if event.Name == reportBinding {
				add(event.Payload)
			}
		case *page.EventFrameNavigated:
			add("replaced")
		}
	})
}
