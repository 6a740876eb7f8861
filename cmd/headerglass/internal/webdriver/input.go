package webdriver

import (
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/web/eventually"
)

// WebDriver's codes of keys that are no letters.
const (
	Backspace  = "\ue003"
	Tab        = "\ue004"
	Enter      = "\ue007"
	Shift      = "\ue008"
	Control    = "\ue009"
	Escape     = "\ue00c"
	Home       = "\ue011"
	ArrowRight = "\ue014"
)

// locate finds a point at which the pointer hits an element. It asks for the layout and not for the style, because
// WebKit can compute a style that it does not show. It keeps left of the middle, because WebKit's scrollbar lies over
// the end of a line.
const locate = `((selector, text) => {
	const element = $$(selector).find((e) => e.offsetWidth && e.innerText.trim().startsWith(text));
	if (!element) return { obstacle: "no such element is shown" };

	const points = [...element.getClientRects()].flatMap((box) =>
		[0.3, 0.6, 0.1, 0.9].map((part) => ({ x: Math.round(box.x + box.width * part), y: Math.round(box.y + box.height / 2) })));
	const point = points.find(({ x, y }) => element.contains(document.elementFromPoint(x, y)));
	if (point) return { ...point, hovered: element.matches(":hover"), under: $$(":hover").at(-1)?.cloneNode(false).outerHTML };

	const cover = document.elementFromPoint(points[0].x, points[0].y);
	element.scrollIntoView({ block: "center", inline: "nearest" });
	return { obstacle: "it is behind " + (cover?.cloneNode(false).outerHTML ?? "the edge of the window") };
})(%q, %q)`

type location struct {
	Point
	Hovered  bool
	Under    string // the element that the pointer is on
	Obstacle string
}

// PointAt moves the pointer onto the first visible element of a selector whose text begins so. It waits until there is
// one, and until that stays under the pointer.
func (b *Browser) PointAt(selector, text string) {
	b.t.Helper()

	var previous location
	current := func() (at location) {
		if err := b.evaluate(fmt.Sprintf(locate, selector, text), &at); err != nil {
			at.Obstacle = err.Error()
		}
		return at
	}
	eventually.Value(b.t, hangTimeout, fmt.Sprintf("the pointer is on %s %q", selector, text), current, func(at location) bool {
		hasArrived := at.Hovered && at.Point == previous.Point
		previous = at
		if !hasArrived && at.Point != (Point{}) {
			// WebKit ignores a move to where the pointer is, even on a new page.
			b.pointer(moveTo(Point{at.X - 1, at.Y}), moveTo(at.Point))
		}
		return hasArrived
	})
}

// Click is PointAt and a click.
func (b *Browser) Click(selector, text string) {
	b.t.Helper()
	b.PointAt(selector, text)
	b.pointer(press()...)
}

// TabTo moves the focus with the Tab key alone, to the first visible element of a selector whose text begins so.
func (b *Browser) TabTo(selector, text string) {
	b.t.Helper()

	element := fmt.Sprintf(`$$(%q).find((e) => e.offsetWidth && e.innerText.trim().startsWith(%q))`, selector, text)
	b.Await(fmt.Sprintf("%s %q is shown", selector, text), `document.readyState === "complete" && !!`+element, true)

	// Which way is shorter depends on where the focus is. Tab alone would end in the browser's own bars.
	way := `((e, at) => e === at ? "here" : at !== document.body && at.compareDocumentPosition(e) & Node.DOCUMENT_POSITION_PRECEDING ? "back" : "on")` +
		`(` + element + `, document.activeElement)`
	step := func() string {
		next := Eval[string](b, way)
		switch next {
		case "back":
			b.TypeWith(Shift, Tab)
		case "on":
			b.Type(Tab)
		}
		return next
	}
	eventually.Equal(b.t, hangTimeout, fmt.Sprintf("the focus is on %s %q", selector, text), step, "here")
}

// ClickWith is Click while a key such as Shift is held.
func (b *Browser) ClickWith(modifier, selector string) {
	b.t.Helper()
	b.PointAt(selector, "")

	held := strokes(modifier)
	pause := object{"type": "pause"}
	b.post("/actions", object{"actions": []object{
		{"type": "key", "id": "keyboard", "actions": []object{held[0], pause, pause, held[1]}},
		{"type": "pointer", "id": "mouse", "actions": slices.Concat([]object{pause}, press(), []object{pause})},
	}})
}

// Point is a position in the window.
type Point struct{ X, Y int }

// ClickAt clicks whatever is at a point.
func (b *Browser) ClickAt(p Point) {
	b.t.Helper()
	b.pointer(append([]object{moveTo(p)}, press()...)...)
}

func moveTo(p Point) object { return object{"type": "pointerMove", "x": p.X, "y": p.Y, "duration": 0} }

func press() []object {
	return []object{{"type": "pointerDown", "button": 0}, {"type": "pointerUp", "button": 0}}
}

func (b *Browser) pointer(actions ...object) {
	b.t.Helper()
	b.post("/actions", object{"actions": []object{{"type": "pointer", "id": "mouse", "actions": actions}}})
}

// Type presses one key after the other.
func (b *Browser) Type(keys string) {
	b.t.Helper()
	b.keyboard(strokes(keys))
}

// TypeWith is Type while a key such as Control is held.
func (b *Browser) TypeWith(modifier, keys string) {
	b.t.Helper()
	held := strokes(modifier)
	b.keyboard(slices.Concat(held[:1], strokes(keys), held[1:]))
}

func strokes(keys string) (actions []object) {
	for _, key := range keys {
		actions = append(actions, object{"type": "keyDown", "value": string(key)}, object{"type": "keyUp", "value": string(key)})
	}
	return actions
}

func (b *Browser) keyboard(actions []object) {
	b.t.Helper()
	b.post("/actions", object{"actions": []object{{"type": "key", "id": "keyboard", "actions": actions}}})
}
