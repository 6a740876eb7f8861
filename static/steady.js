// @ts-check
// Shows a newer page without moving what the pointer or the focus is on.
import { controls, keepOrder, morph, purpose } from "./morph.js";

const aimingMs = 1000;

/** @type {PointerEvent | null} the mouse's last move over the page */
let mouse = null;
let pressed = false;

addEventListener("pointermove", (event) => {
  // The browser repeats the last move after the layout has changed.
  if (event.pointerType === "mouse" && (event.x !== mouse?.x || event.y !== mouse?.y)) mouse = event;
});
document.documentElement.addEventListener("pointerleave", () => (mouse = null));
addEventListener("pointerdown", (event) => (pressed = !event.button));
for (const type of ["pointerup", "pointercancel"]) addEventListener(type, () => (pressed = false));

/** Names the control under the mouse and its height on the screen, or returns "". A queue's name stands for its row. */
function underMouse() {
  const pointedAt = mouse && document.elementFromPoint(mouse.x, mouse.y);
  const control = pointedAt?.closest(controls) ?? pointedAt?.closest(".queue-page tbody tr")?.querySelector(controls);
  return control ? `${purpose(control)} ${Math.round(control.getBoundingClientRect().top)}` : "";
}

/** @param {[Element, Element][]} pairs */
function morphAll(pairs) {
  const focused = document.activeElement?.matches(controls) ? purpose(document.activeElement) : "";
  for (const [shown, wanted] of pairs) morph(shown, wanted);
  if (!focused || purpose(document.activeElement) === focused) return;

  const moved = [...document.querySelectorAll(controls)].find((control) => purpose(control) === focused);
  if (moved instanceof HTMLElement) moved.focus({ preventScroll: true });
  else if (document.activeElement instanceof HTMLElement) document.activeElement.blur();
}

/**
 * Updates the parts of the page. Under a resting mouse the rows keep their order, which makes the result "unsorted".
 * @param {Document} page
 * @param {string} parts a selector of elements that have an id
 * @param {boolean} completes the page is still being filled for the first time, and may move
 * @returns {"shown" | "unsorted" | "waits"}
 */
export function show(page, parts, completes) {
  const aiming = mouse && performance.now() - mouse.timeStamp < aimingMs;
  if (pressed || (aiming && !completes)) return "waits";

  /** @type {[Element, Element][]} */
  const pairs = [];
  for (const shown of document.querySelectorAll(parts)) {
    const wanted = page.getElementById(shown.id);
    if (wanted) pairs.push([shown, document.importNode(wanted, true)]);
  }

  const pointedAt = completes ? "" : underMouse();
  if (!pointedAt) {
    morphAll(pairs);
    return "shown";
  }

  /** @type {[Element, Element][]} */
  const undo = pairs.map(([shown]) => [shown, document.importNode(shown, true)]);
  for (const [shown, wanted] of pairs) keepOrder(wanted, shown);
  morphAll(pairs);
  if (underMouse() === pointedAt) return "unsorted";

  morphAll(undo);
  return "waits";
}
