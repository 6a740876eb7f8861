// @ts-check
// Puts new counts into the sidebar without moving the names that are being read.
import { $, $$, put } from "./dom.js";
import { isHeld, nameOf, optionOf } from "./facets.js";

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

/**
 * Updates the open names while the pointer or the focus is in the sidebar. No line comes or goes, unless a count had timed out.
 * @param {string} html
 */
function recountValues(html) {
  const shown = $$("#names .facet");
  if (!shown.length) return;

  const counted = [...new DOMParser().parseFromString(html, "text/html").querySelectorAll(".facet")];
  for (const facet of shown) {
    const wanted = counted.find((other) => nameOf(other.parentElement) === nameOf(facet.parentElement));
    if (!wanted?.firstChild) continue;

    if ($(".partial", facet) || !$("li", facet)) replaceValues(facet, wanted);
    else copyCounts(facet, wanted);
  }
}

/**
 * @param {Element} facet
 * @param {Element} wanted
 */
function replaceValues(facet, wanted) {
  const focused = optionOf(facet.querySelector("li:focus-within"));
  facet.replaceWith(wanted);
  if (!focused) return;

  const line = [...wanted.querySelectorAll("li")].find((other) => optionOf(other) === focused) ?? wanted.parentElement;
  line?.querySelector("a")?.focus();
}

/**
 * @param {Element} facet
 * @param {Element} wanted
 */
function copyCounts(facet, wanted) {
  const counts = new Map([...wanted.querySelectorAll("li")].map((line) => [optionOf(line), line.querySelector(".n")]));
  for (const line of facet.querySelectorAll("li")) {
    const count = counts.get(optionOf(line));
    if (count) line.querySelector(".n")?.replaceWith(count);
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
  const place = anchor && { name: nameOf(anchor), top: topOf(anchor) };
  const replaced = !isHeld() && put("#names", html);
  if (!replaced) recountValues(html);
  prepare();
  if (!replaced) return;

  const successor = place && lines().find((line) => nameOf(line) === place.name && line.offsetParent);
  const shift = () => (place && successor ? topOf(successor) - place.top : 0);

  // New lines are empty until the next frame, and a click on one would be lost.
  const lowest = innerHeight + shift();
  const seen = lines().filter((line) => topOf(line) < lowest);
  for (const line of seen) line.style.contentVisibility = "visible";

  const moved = shift();
  if (moved) sidebar.scrollTop += moved;
}
