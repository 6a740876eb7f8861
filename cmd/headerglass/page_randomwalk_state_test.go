package main

import (
	"fmt"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// moveToTokyo makes local time differ from UTC.
func (p *newcomer) moveToTokyo() {
	p.t.Helper()
	_, err := chromedp.Call(p.ctx, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Tokyo"})
	noError(p.t, err)
}

// leaveState does something that the next list must forget or take over, and mostly asks for that list at once.
func (w *randomWalk) leaveState() string {
	steps := []func() string{w.typeWithoutSending, w.typeWithoutSending, w.chooseRows, w.chooseColumn, w.useSecondTab}
	did := steps[w.random.IntN(len(steps))]()
	if did == "" || w.random.IntN(4) == 0 {
		return did
	}

	w.taken = append(w.taken, did)
	w.awaitAgreement()
	return "then " + w.changeList()
}

func (w *randomWalk) typeWithoutSending() string {
	field := pickOne(w.random, []string{"#filter #q", "#find", "#names .between input[type=text]", ".among input", ".bar [name=from]"})
	isInMenu := field == ".bar [name=from]"
	if (isInMenu && w.clickAny(".bar > .range:has(.presets):not([open]) summary") == "") || w.clickAny(field) == "" {
		return ""
	}

	keys := "20"
	if isInMenu {
		keys += kb.Escape
	}
	return "in " + field + ", " + w.pressKeys(keys)
}

// chooseRows clicks a checkbox with Shift. If it is the first in its list, there is no range to choose.
func (w *randomWalk) chooseRows() string {
	const checked = `document.querySelectorAll("#rows .pick :checked").length`

	box := eval[struct {
		X, Y    float64
		IsFirst bool
		Checked int
	}](w.t, w.ctx, fmt.Sprintf(`(() => {
		const seen = [...document.querySelectorAll("#rows .pick input")].map((box) => [box, box.getBoundingClientRect()])
			.filter(([box, { x, y }]) => !box.checked && box === document.elementFromPoint(x + 5, y + 5));
		const { x, y } = seen[Math.floor(seen.length * %f)]?.[1] ?? {};
		return x ? { x: x + 5, y: y + 5, isFirst: !walk.choseInList, checked: %s } : {};
	})()`, w.random.Float64()*0.999, checked))
	if box.X == 0 {
		return ""
	}

	do(w.t, w.ctx, "click with Shift", chromedp.MouseClickXY(box.X, box.Y, chromedp.ButtonModifiers(kb.ModifierShift)))
	if got := eval[int](w.t, w.ctx, checked); box.IsFirst && got > box.Checked+1 {
		w.t.Fatalf("the first click in a list has chosen %d rows, want 1", got-box.Checked)
	}
	return "choose a row with Shift"
}

func (w *randomWalk) chooseColumn() string {
	if w.random.IntN(3) == 0 {
		return w.clickAny(".rows thead a:not(.by), #reset-columns")
	}

	// The link appears under the pointer, or with the focus.
	const focus = `((names) => (names[Math.floor(names.length * %f)]?.focus(), true))(document.querySelectorAll("#names li:has(> .verbs) > .has"))`
	until(w.t, w.ctx, "focus a name", fmt.Sprintf(focus, w.random.Float64()*0.999))
	return w.clickAny("#names .col")
}

// useSecondTab changes what the browser remembers, in another tab of the same list.
func (w *randomWalk) useSecondTab() string {
	if !w.isUp() || !eval[bool](w.t, w.ctx, `!!document.querySelector("#rows")`) {
		return ""
	}

	ctx, closeTab := chromedp.NewContext(w.ctx)
	other := &newcomer{t: w.t, ctx: ctx, site: w.site}
	other.moveToTokyo()
	other.resize(wideWindow)
	other.open(eval[string](w.t, w.ctx, `document.querySelector("#live").dataset.page.split("?")[0]`) + "?view=list")
	other.awaitTrue("the second tab is there", isSettled)

	control := pickOne(w.random, []string{"#display [name=zone]:not(:checked)", "#display [name=theme]:not(:checked)", "#names .col"})
	const remembered = `JSON.stringify({ ...localStorage }) + document.cookie`
	before := eval[string](w.t, ctx, remembered)
	if eval[bool](w.t, ctx, fmt.Sprintf(`((control) => (control?.click(), !!control))([...document.querySelectorAll(%q)]
		.find((control) => !new URL(location).searchParams.has("cols", control.closest("li")?.dataset.name)))`, control)) {
		other.awaitTrue("the browser remembers it", fmt.Sprintf("%s !== %q", remembered, before))
	}

	closeTab()
	_, err := chromedp.Call(w.ctx, page.BringToFront, cdp.Empty{})
	noError(w.t, err)
	return "in a second tab, click " + control
}
