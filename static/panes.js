// @ts-check
// The tabs of an opened message. The server renders every part, and the chosen tab shows one of them.

/** The tab stays chosen from one message to the next. */
let chosen = "headers";
/** @type {URLSearchParams | undefined} */
let before;

/** @param {string} name */
function show(name) {
  chosen = name;
  const article = document.querySelector("article:has(.panetabs)");
  if (!(article instanceof HTMLElement)) return;
  article.dataset.shows = name;
  for (const tab of article.querySelectorAll(".panetabs a")) {
    if (tab.getAttribute("data-pane") === name) tab.setAttribute("aria-current", "true");
    else tab.removeAttribute("aria-current");
  }
}

/** Shows the part that the URL is about, or else the one that was chosen last. */
export function restorePane() {
  const now = new URLSearchParams(location.search);
  /** @param {string} name */
  const changed = (name) => now.has(name) && now.get(name) !== before?.get(name);
  const linked = document.querySelector(`.panetabs a[href="${CSS.escape(location.hash)}"]`)?.getAttribute("data-pane");
  // A tab that was clicked while this module was loading has set the fragment.
  if (linked && !before) chosen = linked;
  else if (changed("body")) chosen = "body";
  else if (changed("tab") || changed("at")) chosen = "headers";
  before = now;
  show(chosen);
}

document.addEventListener("click", (event) => {
  const name = event.target instanceof Element && event.target.closest(".panetabs a")?.getAttribute("data-pane");
  if (!name) return;
  event.preventDefault();
  show(name);
});
