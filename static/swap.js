// @ts-check
// Makes this page look like the server's page of another list or message. For a list it morphs the whole body, so that
// no link or form can be forgotten and keep the previous filter.
import { $, $$, announce, root } from "./dom.js";
import { resetAround } from "./liststate.js";
import { morph } from "./morph.js";

/** These belong to the scripts. A morphed row would pass its check to another message, so rows are replaced instead. */
const leftAlone = "#rows, #inspector, #splitter, #q-names, #chosen-queue, #display, #announce, #toast, #news, #session, noscript";

/**
 * Pages of one shape have the same scripts and source, and their numbers mean the same messages.
 * @param {Document} page
 */
function shapeOf(page) {
  const feed = $("#live", page)?.dataset;
  if (!feed || !$("#rows", page) || $("#q-error", page)) return "";

  const list = new URL(feed.page, location.href);
  const scripts = $$("script", page).map((script) => script.getAttribute("src"));
  const { reload, heartbeat } = page.documentElement.dataset;
  return JSON.stringify([feed.run, list.pathname, list.searchParams.get("cause"), list.searchParams.has("steps"), scripts, reload, heartbeat]);
}

/** @param {Document} page */
export const hasSameShape = (page) => shapeOf(page) === shapeOf(document);

/** @param {Document} page */
export function swap(page) {
  resetAround(() => {
    for (const part of ["#rows", "#inspector"]) $(part).replaceChildren(...$(part, page).childNodes);
    morph(document.body, page.body, leftAlone);
    document.title = page.title;
    const { view, queue = "" } = page.documentElement.dataset;
    Object.assign(root.dataset, { view, queue });
  });
  announce($("#total")?.textContent ?? "");
}

/** @param {string} html the content of the inspector */
export function swapMessage(html) {
  const focused = document.activeElement;
  $("#inspector").replaceChildren(...new DOMParser().parseFromString(html, "text/html").body.childNodes);
  if (focused?.id && !focused.isConnected) document.getElementById(focused.id)?.focus({ preventScroll: true });
}
