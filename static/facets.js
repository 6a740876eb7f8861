// @ts-check
// A click in the sidebar loads a new page. This puts the clicked line back under the pointer, and the focus back on it.
import { $, $$, on } from "./dom.js";

/**
 * @typedef {object} Spot
 * @property {string} url of the page that the click leads to
 * @property {string} name
 * @property {string} option "" for the name itself
 * @property {number} top where the line was in the window
 * @property {number} scrolled how far the window was scrolled, as it is on a phone and below a cause
 * @property {string} focus a selector of the control, if it was pressed by keyboard
 */

const storageKey = "headerglass-sidebar";

/** @type {HTMLElement} */
const sidebar = $("#keys");

/** @type {HTMLElement | null} the name that was clicked in, until the pointer leaves the sidebar */
let held = null;

/** A new page has no :hover before the pointer moves, although the pointer is still where it has clicked. */
export const isHeld = () => held !== null;

/**
 * Identifies the line of a name. A header and a property can have the same one.
 * @param {Element | null} line
 */
export const nameOf = (line) => `${line?.parentElement?.className} ${line?.querySelector("bdi")?.textContent}`;

/**
 * Identifies a value or a type by its condition.
 * @param {Element | null} line
 */
export const optionOf = (line) => line?.querySelector("a.has")?.getAttribute("title") ?? line?.querySelector("bdi")?.textContent ?? "";

/**
 * @param {MouseEvent} event
 * @param {HTMLAnchorElement} link
 */
function keepSpot(event, link) {
  if (event.ctrlKey || event.metaKey) return;

  const control = document.activeElement?.matches(".check") ? ".check" : ".has";
  /** @type {Spot} */
  const spot = {
    url: link.href,
    name: nameOf(link.closest("#names > ul > li")),
    option: optionOf(link.closest(".facet li")),
    top: link.closest("li")?.getBoundingClientRect().top ?? 0,
    scrolled: scrollY,
    focus: event.detail ? "" : control,
  };
  sessionStorage.setItem(storageKey, JSON.stringify(spot));
}

/**
 * Scrolls a line to its place. If the values above it have become too few for that, a gap stands in for them until the
 * pointer leaves.
 * @param {Element} line
 * @param {HTMLElement} name the line of its header
 * @param {number} top
 */
function moveTo(line, name, top) {
  const shift = () => line.getBoundingClientRect().top - top;

  // A line that has not been in sight has only an estimated height.
  for (const other of $$("#names > ul > li")) other.style.contentVisibility = "visible";
  sidebar.scrollTop += shift();
  if (line === name || Math.abs(shift()) < 1) return;
  if (document.documentElement.scrollHeight > innerHeight) return scrollBy(0, shift());
  if (!held) return;

  if (shift() < 0) name.style.marginTop = `${-shift()}px`;
  else $("#names").style.paddingBottom = "100vh";
  sidebar.scrollTop += shift();
}

/** @param {PointerEvent} event */
function release(event) {
  if (!held || event.composedPath().includes(sidebar)) return;

  held.style.marginTop = "";
  $("#names").style.paddingBottom = "";
  held = null;
}

/** After Back or a typed filter, a long sidebar would start at its top. */
function showOpenValues() {
  const line = $("#facet")?.parentElement;
  if (!line || sidebar.scrollTop || location.hash) return;

  const top = line.getBoundingClientRect().top - sidebar.getBoundingClientRect().top;
  if (top > sidebar.clientHeight) sidebar.scrollTop = top - sidebar.clientHeight / 3;
}

function returnToSpot() {
  /** @type {Spot | null} */
  const spot = JSON.parse(sessionStorage.getItem(storageKey) ?? "null");
  sessionStorage.removeItem(storageKey);
  const name = spot && $$("#names > ul > li").find((line) => nameOf(line) === spot.name);
  if (!name || new URL(spot.url).pathname !== location.pathname) return showOpenValues();

  const line = $$(".facet li", name).find((other) => optionOf(other) === spot.option) ?? name;
  if (spot.option && !spot.focus) held = name;
  if (!location.hash) scrollTo(0, spot.scrolled);

  const isLost = spot.option && line === name;
  if (isLost) name.scrollIntoView({ block: "nearest" });
  else if (!location.hash) moveTo(line, name, spot.top); // a name that was just opened shows its values instead
  if (spot.focus) ($(`:scope > ${spot.focus}`, line) ?? $(".has", name)).focus();
}

on("click", "#names li > a", keepSpot);
addEventListener("pointermove", release);

// The page's own keys would take Space for Pause.
sidebar?.addEventListener("keydown", (event) => {
  const box = event.target instanceof Element && event.target.closest(".facet li")?.querySelector(".check");
  if (event.key !== " " || !(box instanceof HTMLElement)) return;

  event.preventDefault();
  box.click();
});

returnToSpot();
sidebar?.toggleAttribute("data-ready"); // this module loads after the page, and tests must wait for it
