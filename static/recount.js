// @ts-check
// Puts new counts into the sidebar without moving the names that are being read.
import { $, $$, put } from "./dom.js";
import { isHeld } from "./facets.js";
import { findLine, idOf, nameLineOf, valuesOf } from "./lines.js";

/** @returns {HTMLElement[]} */
const lines = () => $$("#names > ul > li");

/** @param {Element} line */
const topOf = (line) => line.getBoundingClientRect().top;

/**
 * Returns an open line if one is in sight, or else the first one. Without an open line, a sidebar at its top stays there.
 * @param {Element} sidebar
 */
function anchorIn(sidebar) {
  const frame = sidebar.getBoundingClientRect();
  const inSight = lines().filter((line) => {
    const box = line.getBoundingClientRect();
    return box.height > 0 && box.bottom > frame.top && box.top < frame.bottom;
  });
  const open = inSight.find((line) => line.matches(".open"));
  return open ?? (sidebar.scrollTop ? inSight[0] : undefined);
}

/** @param {Element} within */
const hasDraft = (within) => [...within.querySelectorAll("input")].some((field) => field.value !== field.defaultValue);

/**
 * Updates the open names while the user is in the sidebar. No line comes or goes, unless a count had timed out.
 * @param {string} html
 */
function recountValues(html) {
  const shown = $$("#names .facet");
  if (!shown.length) return;

  const counted = new DOMParser().parseFromString(html, "text/html");
  for (const facet of shown) {
    const wanted = findLine(idOf(facet.parentElement), counted)?.querySelector(":scope > .facet");
    if (!wanted?.firstChild || !facet.isConnected) continue;

    const values = valuesOf(facet.parentElement);
    const isUnfinished = !values?.querySelector("li") || values.querySelector(":scope > .partial");
    if (isUnfinished && !hasDraft(facet)) replaceValues(facet, wanted);
    else copyCounts(facet, wanted);
  }
}

/**
 * @param {Element} facet
 * @param {Element} wanted
 */
function replaceValues(facet, wanted) {
  const focused = facet.contains(document.activeElement) ? document.activeElement : null;
  const line = idOf(focused?.closest("li"));
  const name = nameLineOf(facet);
  facet.replaceWith(wanted);
  if (!focused || !name) return;

  const selector = focused instanceof HTMLInputElement ? `[name=${focused.name}]` : "a";
  const successor = (findLine(line, wanted) ?? name).querySelector(selector);
  if (successor instanceof HTMLElement) successor.focus();
}

/**
 * @param {Element} facet
 * @param {Element} wanted
 */
function copyCounts(facet, wanted) {
  const counts = new Map([...wanted.querySelectorAll("[data-is]")].map((line) => [idOf(line), line.querySelector(".n")?.textContent]));
  for (const line of facet.querySelectorAll("[data-is]")) {
    const count = counts.get(idOf(line));
    const shown = line.querySelector(".n");
    if (count && shown && shown.textContent !== count) shown.textContent = count;
  }
}

/**
 * Replaces the names. The browser's own scroll anchoring fails here, because its anchor is replaced too.
 * @param {string} html
 * @param {() => void} prepare is called once the new lines are there
 */
export function recount(html, prepare) {
  const sidebar = $("#keys");
  if (!sidebar || !html) return;

  const anchor = anchorIn(sidebar);
  const place = anchor && { name: idOf(anchor), top: topOf(anchor) };
  const replaced = !isHeld() && !hasDraft($("#names")) && put("#names", html);
  if (!replaced) recountValues(html);
  prepare();
  if (!replaced) return;

  const successor = place && lines().find((line) => idOf(line) === place.name && line.offsetParent);
  const shift = () => (place && successor ? topOf(successor) - place.top : 0);

  // New lines are empty until the next frame, and a click on one would be lost.
  const lowest = innerHeight + shift();
  const seen = lines().filter((line) => topOf(line) < lowest);
  for (const line of seen) line.style.contentVisibility = "visible";

  const moved = shift();
  if (moved) sidebar.scrollTop += moved;
}
