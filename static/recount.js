// @ts-check
// Puts new counts into the sidebar without moving the names that are being read.
import { $, $$, put } from "./dom.js";

/** @returns {HTMLElement[]} */
const lines = () => $$("#names > ul > li");

/** @param {Element} line */
const topOf = (line) => line.getBoundingClientRect().top;

/**
 * Identifies a line across updates. A header and a property can have the same name.
 * @param {Element} line
 */
const identity = (line) => `${line.parentElement?.className} ${line.querySelector("bdi")?.textContent}`;

/**
 * Returns the open line if it is in sight, or else the first one. Without an open line, a sidebar at its top stays there.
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
 * Replaces the names. The browser's own scroll anchoring fails here, because its anchor is replaced too.
 * @param {string} html
 * @param {() => void} prepare is called once the new lines are there
 */
function putNames(html, prepare) {
  const sidebar = $("#keys");
  if (!sidebar || !html) return;

  const anchor = anchorIn(sidebar);
  const place = anchor && { identity: identity(anchor), top: topOf(anchor) };
  const values = $("#facet");
  if (!put("#names", html)) return;
  if (values) $("#facet")?.replaceWith(values);
  prepare();

  const successor = place && lines().find((line) => identity(line) === place.identity && line.offsetParent);
  const shift = () => (place && successor ? topOf(successor) - place.top : 0);

  // New lines are empty until the next frame, and a click on one would be lost.
  const lowest = innerHeight + shift();
  const seen = lines().filter((line) => topOf(line) < lowest);
  for (const line of seen) line.style.contentVisibility = "visible";

  const moved = shift();
  if (moved) sidebar.scrollTop += moved;
}

/**
 * Shows the counted names, and the values of the one that is open.
 * @param {{keys: string, facet: string}} counted
 * @param {() => void} prepare
 */
export function recount(counted, prepare) {
  putNames(counted.keys, prepare);
  put("#facet", counted.facet);
}
