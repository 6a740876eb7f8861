// @ts-check
// A click in the sidebar loads a new page. This puts the clicked line back under the pointer, and the focus back on it.
import { $, $$, on, root } from "./dom.js";
import { findLine, idOf, nameLineOf } from "./lines.js";
import { holdRankings, rankingsOf, releaseRankings } from "./ranking.js";
import { flush, follow, linger, open, press, resumeClicks, sendRange } from "./ticks.js";

/**
 * @typedef {object} Spot
 * @property {string} path of the page that the click leads to
 * @property {string} name
 * @property {string} option "" for the name itself
 * @property {number} top where the line was in the window
 * @property {number} scrolled how far the window was scrolled, as it is on a phone and below a cause
 * @property {DOMRect} frame of the sidebar, for earlypresses.js
 * @property {boolean} pointed the pointer is still in the sidebar
 * @property {string} focus a selector of the control within the line, if it had the focus for the keyboard
 * @property {string[][]} draft the names and values of the fields that were being filled in meanwhile
 * @property {import("./ranking.js").Ranking[]} rankings
 */

const storageKey = "headerglass-sidebar";
const typingPauseMs = 1500;

/** @type {HTMLElement} */
const sidebar = $("#keys");

/** @type {HTMLElement | null} the name that was clicked in, until the pointer and the focus leave the sidebar */
let held = null;

/** @type {((pointed?: boolean) => void) | null} saves the spot of the click whose page is loading */
let saveSpot = null;

/** A new page has no :hover before the pointer moves, although the pointer is still where it has clicked. */
export const isHeld = () => held !== null;

/** @param {Element | null} control */
function selectorOf(control) {
  if (control instanceof HTMLInputElement) return `:scope > .facet > form > [name=${control.name}]`;
  return control?.matches(".check") ? ":scope > .check" : ":scope > .has";
}

/**
 * @param {Element} control
 * @param {string} path
 * @param {boolean} byKeyboard
 */
function keepSpot(control, path, byKeyboard) {
  // After "more", the keyboard goes on from the last value.
  const lastValue = control.closest(".more")?.closest(".values")?.querySelector(":scope > [aria-label] > li:last-child");
  const line = lastValue ?? control.closest("[data-is], [data-name], .fold") ?? control;
  const name = line.matches("[data-name]") ? line : nameLineOf(line);
  const focus = byKeyboard ? selectorOf(document.activeElement) : "";
  const fields = control instanceof HTMLInputElement ? [...(control.form?.querySelectorAll("input") ?? [])] : [];
  const draft = fields.filter((field) => field.value !== field.defaultValue).map((field) => [field.name, field.value]);
  const rankings = control.closest(".more, .among") ? [] : rankingsOf(sidebar, control);
  let wasPointed = !byKeyboard;

  saveSpot = (pointed = wasPointed) => {
    wasPointed = pointed;
    /** @type {Spot} */
    const spot = {
      path, draft, rankings, pointed,
      focus: sidebar.contains(document.activeElement) ? focus : "",
      name: idOf(name),
      option: line === name ? "" : idOf(line),
      top: line.getBoundingClientRect().top,
      scrolled: scrollY,
      frame: sidebar.getBoundingClientRect(),
    };
    sessionStorage.setItem(storageKey, JSON.stringify(spot));
  };
  saveSpot();
}

/**
 * Scrolls a line to its place. If the lines above it have become too few for that, a gap stands in for them until the
 * pointer leaves.
 * @param {Element} line
 * @param {HTMLElement} name the line of its header
 * @param {Spot} spot
 */
function moveTo(line, name, spot) {
  const shift = () => line.getBoundingClientRect().top - spot.top;

  // A line that has not been in sight has only an estimated height.
  for (const other of $$("#names > ul > li")) other.style.contentVisibility = "visible";
  sidebar.scrollTop += shift();
  if (line === name || Math.abs(shift()) < 1) return;
  if (root.scrollHeight > innerHeight) return scrollBy(0, shift());
  if (!spot.pointed) return;

  if (shift() < 0) name.style.marginTop = `${-shift()}px`;
  else $("#names").style.paddingBottom = "100vh";
  sidebar.scrollTop += shift();
}

function release() {
  if (!held || sidebar.matches(":hover, :focus-within")) return;

  held.style.marginTop = "";
  $("#names").style.paddingBottom = "";
  held = null;
  releaseRankings();
}

/** After Back or a typed filter, a long sidebar would start at its top. */
function showOpenValues() {
  const line = $("#facet")?.parentElement;
  if (!line || sidebar.scrollTop || location.hash) return;

  const top = line.getBoundingClientRect().top - sidebar.getBoundingClientRect().top;
  if (top > sidebar.clientHeight) sidebar.scrollTop = top - sidebar.clientHeight / 3;
}

/**
 * A click beside a message leads to the list alone if the message does not match the new filter.
 * @param {string} path
 */
const listOf = (path) => path.replace(/m\/\d+$/, "");

function returnToSpot() {
  /** @type {Spot | null} */
  const spot = JSON.parse(sessionStorage.getItem(storageKey) ?? "null");
  sessionStorage.removeItem(storageKey);
  const name = spot?.name && findLine(spot.name, sidebar);
  if (!spot || !name || listOf(spot.path) !== listOf(location.pathname)) return showOpenValues();

  if (spot.pointed || spot.focus) {
    held = name;
    holdRankings(sidebar, spot.rankings);
  }
  if (!location.hash) scrollTo(0, spot.scrolled);

  const line = (spot.option && findLine(spot.option, name)) || name;
  const isLost = spot.option && line === name;
  if (isLost) name.scrollIntoView({ block: "nearest" });
  else if (!location.hash) moveTo(line, name, spot); // a name that was just opened shows its values instead

  for (const [field, value] of spot.draft) {
    const input = name.querySelector(`:scope > .facet > form > [name=${field}]`);
    if (input instanceof HTMLInputElement) input.value = value;
  }

  const focused = spot.focus && (line.querySelector(spot.focus) ?? name.querySelector(".has"));
  if (focused instanceof HTMLElement) giveFocus(focused);
}

/**
 * The browser takes the focus away again when it scrolls to #facet, which may be as late as the end of the load.
 * @param {HTMLElement} control
 */
function giveFocus(control) {
  const focus = () => document.activeElement === document.body && control.focus({ preventScroll: true });
  focus();
  if (!location.hash) return;

  requestAnimationFrame(focus);
  addEventListener("load", () => requestAnimationFrame(focus));
}

/** earlypresses.js has kept the presses that came before the sidebar was in its place. */
function replayEarlyPresses() {
  /** @type {{ x: number, y: number }[]} */
  const presses = JSON.parse(root.dataset.presses ?? "[]");
  delete root.dataset.presses;
  dispatchEvent(new Event("sidebarready"));

  for (const { x, y } of presses) {
    const link = document.elementFromPoint(x, y)?.closest("#names li a");
    if (!(link instanceof HTMLAnchorElement)) continue;
    keepSpot(link, link.pathname, false);
    follow(link);
  }
  if (!presses.length) return;

  // The button may still be down.
  const ignore = (/** @type {Event} */ event) => event.preventDefault();
  sidebar.addEventListener("click", ignore, { once: true });
  addEventListener("pointerdown", () => sidebar.removeEventListener("click", ignore), { once: true });
}

/** @param {MouseEvent} event */
function plainLinkOf(event) {
  const isPlain = !event.button && !event.ctrlKey && !event.metaKey && !event.shiftKey && !event.altKey && !event.defaultPrevented;
  const link = isPlain && event.target instanceof Element && event.target.closest("#names a");
  return link instanceof HTMLAnchorElement ? link : null;
}

// This listens on the window, because listeners on the document complete the link first.
addEventListener("click", (event) => {
  const link = plainLinkOf(event);
  if (!link) return;

  event.preventDefault();
  keepSpot(link, link.pathname, !event.detail);
  follow(link);
});

addEventListener("pointerdown", (event) => {
  const link = plainLinkOf(event);
  if (link) press(link);
});

on("submit", "#names form", (event, /** @type {HTMLFormElement} */ form) => {
  event.preventDefault();
  const url = new URL(form.action);
  keepSpot(form, url.pathname, true);
  if (form.matches(".between")) return sendRange(form);

  for (const [name, value] of new FormData(form)) url.searchParams.append(name, String(value));
  url.hash = "";
  open(url.href);
});

on("pointerover", ".check", () => linger());
on("focusin", "[data-is]", () => linger());

// Whoever goes on to a field before the next page has come finds it there as they left it.
for (const type of ["focusin", "input"]) {
  on(type, "#names input", (_, field) => {
    if (!saveSpot) return;
    keepSpot(field, location.pathname, true);
    linger(typingPauseMs);
  });
}
on("focusin", ".among", () => import("./valuesearch.js"));

addEventListener("pointermove", (event) => event.composedPath().includes(sidebar) || release());
addEventListener("pageshow", (event) => event.persisted && (saveSpot = null));

if (sidebar) {
  addEventListener("focusin", ({ target }) => {
    if (target instanceof Node && sidebar.contains(target)) return;
    saveSpot?.();
    flush();
    release();
  });
  sidebar.addEventListener("scroll", () => saveSpot?.());
  sidebar.addEventListener("pointerleave", (event) => {
    if (event.pointerType === "touch") return; // a finger leaves with each tap
    saveSpot?.(false);
    if (!document.activeElement?.matches("#names input")) flush();
  });

  // The page's own keys would take Space for Pause.
  sidebar.addEventListener("keydown", (event) => {
    const box = event.target instanceof Element && event.target.closest("[data-is]")?.querySelector(".check");
    if (event.key !== " " || !(box instanceof HTMLElement)) return;

    event.preventDefault();
    box.click();
  });

  returnToSpot();
  resumeClicks(sidebar);
  replayEarlyPresses();
  sidebar.toggleAttribute("data-ready"); // without an open name, this module loads after the page, and tests must wait for it
}
