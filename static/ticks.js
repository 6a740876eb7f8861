// @ts-check
// A link in the sidebar has the filter of its page, so a second click during a request would undo the first. This sends
// such clicks along, as the parameter "click", and shows each at once.
import { isPlainClick, urlOfForm } from "./clicks.js";
import { $, on } from "./dom.js";
import { showClick } from "./update.js";

/** @typedef {string[][]} Clicks the parameters of clicks, in their order */

/** @type {(() => void)[]} */
const undo = [];

/**
 * Returns what a link does to the filter, or nothing for one that opens a name or adds a column.
 * @param {Element} link
 * @returns {Clicks}
 */
function clicksOf(link) {
  const line = link.closest("li");
  if (link.matches(".clear")) return [["click", `clear ${line?.dataset.name}`]];
  if (!line?.dataset.is) return [];

  let verb = link.matches(".check") ? "toggle" : "only";
  if (link.matches(".not")) verb = line.parentElement?.hasAttribute("data-several") ? "except" : "not";
  return [["click", `${verb} ${line.dataset.is}`]];
}

/**
 * @param {Element | null} box
 * @param {boolean} isTicked
 */
function setBox(box, isTicked) {
  if (!box) return;

  const before = box.ariaChecked;
  undo.push(() => (box.ariaChecked = before));
  box.ariaChecked = String(isTicked);
}

/** @param {Element} link */
function showTick(link) {
  const name = link.closest("li[data-name]");
  const boxes = [...(name?.querySelectorAll(".check") ?? [])].filter((box) => box.closest("li[data-name]") === name);
  const own = link.parentElement?.querySelector(":scope > .check") ?? null;

  if (link.matches(".check")) {
    setBox(link, link.ariaChecked !== "true");
  } else if (link.matches(".not")) {
    const keepsOthers = !boxes.some((box) => box !== own && box.ariaChecked === "true");
    for (const box of boxes) if (keepsOthers || box === own) setBox(box, box !== own);
  } else {
    for (const box of boxes) setBox(box, box === own);
  }
}

/**
 * A line that the server no longer lists has the links of an earlier filter.
 * @param {HTMLAnchorElement} link
 * @param {Clicks} clicks
 */
function urlOf(link, clicks) {
  if (!link.closest(".gone")) return link.href; // the server has written it with the counted values at hand

  const url = new URL(link.href);
  const shown = new URL($("#live").dataset.page, location.href).searchParams;
  for (const name of ["q", "filter", "and"]) url.searchParams.delete(name);
  for (const [name, value] of [...shown, ...clicks]) if (["q", "filter", "click"].includes(name)) url.searchParams.append(name, value);
  return url.href;
}

on("click", "#names a", (event, link) => {
  const clicks = isPlainClick(event) ? clicksOf(link) : [];
  if (!clicks.length) return;

  event.preventDefault();
  showTick(link);
  showClick(clicks, urlOf(link, clicks), link);
});

on("submit", "#names .between", (event, form) => {
  event.preventDefault();
  const url = urlOfForm(form);
  showClick([...url.searchParams].filter(([name]) => ["click", "min", "max"].includes(name)), url.href, form);
});

// The page's own keys would take Space for Pause.
on("keydown", "#names [data-is]", (event, line) => {
  const box = line.querySelector(".check");
  if (event.key !== " " || !box) return;

  event.preventDefault();
  box.click();
});

addEventListener("list", () => undo.splice(0));
addEventListener("listcancel", () => undo.splice(0).reverse().forEach((step) => step()));
