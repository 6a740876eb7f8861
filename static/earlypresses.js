// @ts-check
// After a click in the sidebar, the user sees the previous page until facets.js has scrolled this one like it. Whatever
// is under the pointer before that is not what they mean, so only the place of a press is kept for facets.js.
(() => {
  /** @type {DOMRect | undefined} */
  const frame = JSON.parse(sessionStorage.getItem("headerglass-sidebar") ?? "{}").frame;
  if (!frame) return;

  /** @type {{ x: number, y: number }[]} */
  const presses = [];

  /** @param {MouseEvent} event */
  const keep = (event) => {
    const { x, y } = event;
    if (event.button || x < frame.left || x > frame.right || y < frame.top || y > frame.bottom) return;
    if (event.type === "click") return event.preventDefault();

    presses.push({ x, y });
    document.documentElement.dataset.presses = JSON.stringify(presses);
  };

  const early = new AbortController();
  addEventListener("pointerdown", keep, { capture: true, signal: early.signal });
  addEventListener("click", keep, { capture: true, signal: early.signal });
  for (const end of ["sidebarready", "DOMContentLoaded"]) addEventListener(end, () => early.abort());
})();
