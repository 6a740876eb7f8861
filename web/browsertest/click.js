// The page's half of Click, see click.go. It is one function, called for each look at the target.
/** @typedef {{x: number, y: number}} ClickPoint */
(/** @type {() => any} */ find, /** @type {ClickPoint | null} */ previous, /** @type {boolean} */ presses) => {
  /** @type {{browsertestGuard?: AbortController, browsertestReport: (report: string) => void}} */
  const page = /** @type {any} */ (window);
  const locate = () => {
    const found = find();
    return found instanceof Element ? { element: found } : found || {};
  };
  const { element, x, y } = locate();
  if (!element) return { obstacle: "there is no such element" };
  if (!element.checkVisibility({ visibilityProperty: true })) return { obstacle: "it is hidden" };

  /** @param {any} other */
  const describe = (other) => other?.cloneNode(false).outerHTML ?? "the edge of the window";
  /** @param {ClickPoint} point */
  const topAt = (point) => document.elementFromPoint(point.x, point.y);
  /** @param {DOMRect} box */
  const pointsIn = (box) => [0.5, 0.15, 0.85].map((part) => ({ x: box.x + box.width * part, y: box.y + box.height / 2 }));

  const points = x === undefined ? [...element.getClientRects()].flatMap(pointsIn) : [{ x, y }];
  const point = points.find((candidate) => element.contains(topAt(candidate)));
  if (!point) {
    const obstacle = `it is behind ${describe(points[0] && topAt(points[0]))}`;
    element.scrollIntoView({ block: "center", inline: "nearest", behavior: "instant" });
    return { obstacle };
  }

  if (point.x !== previous?.x || point.y !== previous?.y) return { point, obstacle: "it moves" };
  // Chromium drops input until a new page has been painted.
  if (!element.matches(":hover")) return { point, obstacle: "the pointer does not reach it" };
  if (!presses) return { point };

  page.browsertestGuard?.abort();
  const guard = (page.browsertestGuard = new AbortController());
  /** @type {(type: string, listener: (event: Event) => unknown) => void} */
  const on = (type, listener) => addEventListener(type, listener, { capture: true, signal: guard.signal });
  /** @param {Event} event */
  const isOnTarget = (event) => element.contains(event.target) || locate().element?.contains(event.target);

  let missed = false;
  on("pointerdown", (event) => {
    missed = !isOnTarget(event);
    if (!missed) page.browsertestReport("pressed");
  });
  on("pointerup", (event) => {
    if (missed) return page.browsertestReport("withheld");

    guard.abort();
    // A field takes the focus on the press, and a suggestion is gone after it.
    const pressSuffices = element.matches(":read-write") || !element.checkVisibility();
    page.browsertestReport(pressSuffices || isOnTarget(event) ? "released" : describe(event.target));
  });
  for (const type of ["pointerdown", "mousedown", "pointerup", "mouseup", "click", "auxclick"]) {
    on(type, (event) => {
      if (!missed || !event.isTrusted) return;
      event.preventDefault();
      event.stopImmediatePropagation();
    });
  }

  // No listener runs while scripts are disabled. Then no script moves the target either.
  let guarded = false;
  on("browsertest-probe", () => (guarded = true));
  dispatchEvent(new Event("browsertest-probe"));
  if (!guarded) guard.abort();
  return { point, guarded };
}
