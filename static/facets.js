// @ts-check
// Renews the sidebar, for another list or with new counts, without moving the line that the user is on.
import { $, $$, root } from "./dom.js";
import { findLine, idOf, nameLineOf, valuesOf } from "./lines.js";
import { eachList, isUpdating } from "./listevents.js";
import { perList } from "./liststate.js";
import { morph } from "./morph.js";
import { holdOrder } from "./ranking.js";

/** @type {HTMLElement} */
const sidebar = $("#keys");

/** So many values of a name that was opened are brought into sight. */
const leastValues = 3;

/** @type {{x: number, y: number} | null} where the pointer is, if in the sidebar. A finger counts until its next tap. */
let pointer = null;
/** @type {Element | null} the control in the sidebar that has asked for the next list */
let used = null;
/** @type {Element | null} the names as the server has sorted them, while the user's order is held */
let sorted = null;
/** @type {HTMLElement | null} the name above which a gap stands in for lines that have gone */
let spaced = null;

/** The name that has been opened for this list, until its values have been in sight. */
const opening = perList(() => ({ name: "" }));

const isHeld = () => pointer !== null || sidebar.contains(document.activeElement);

/** @param {Element} element */
const topOf = (element) => element.getBoundingClientRect().top;

/** Returns an open line if one is in sight, or else the first one. Without an open line, a sidebar at its top stays there. */
function lineInSight() {
  const frame = sidebar.getBoundingClientRect();
  const inSight = $$("#names > ul > li").filter((line) => {
    const box = line.getBoundingClientRect();
    return box.height > 0 && box.bottom > frame.top && box.top < frame.bottom;
  });
  return inSight.find((line) => line.matches(".open")) ?? (sidebar.scrollTop ? inSight[0] : null);
}

/** @returns {Element | null} */
function usersSpot() {
  const pointed = pointer && document.elementFromPoint(pointer.x, pointer.y)?.closest("#names :is(li, p, h2, form)");
  return pointed ?? document.activeElement?.closest("#names :is(li, form)") ?? null;
}

function removeGaps() {
  spaced?.style.removeProperty("margin-top");
  spaced = null;
  $("#names").style.paddingBottom = "";
}

/**
 * Notes where an element is, and returns a function that scrolls it, or else its name, back there. If the lines around
 * it have become too few for that, a gap stands in for them until the user leaves.
 * @param {Element | null} spot
 */
function pin(spot) {
  const name = nameLineOf(spot);
  const [top, nameTop] = [spot, name].map((element) => (element ? topOf(element) : 0));

  return () => {
    removeGaps();
    const newName = name && findLine(idOf(name), sidebar);
    const newSpot = spot?.isConnected ? spot : newName && spot?.matches("li") && findLine(idOf(spot), newName);
    const line = newSpot || newName;
    const shift = () => (line ? topOf(line) - (newSpot ? top : nameTop) : 0);

    // A new line is empty until the next frame, and a click on it would be lost.
    const lowest = innerHeight + shift();
    for (const other of $$("#names > ul > li").filter((other) => topOf(other) < lowest)) other.style.contentVisibility = "visible";

    const isMoved = () => Math.abs(shift()) >= 1;
    if (isMoved()) sidebar.scrollTop += shift();
    if (isMoved() && root.scrollHeight > innerHeight && isHeld()) scrollBy(0, shift());
    if (!isMoved() || !pointer || !line) return;

    spaced = shift() < 0 ? line.closest("#names > ul > li, #names > :not(ul)") : null;
    if (spaced) spaced.style.marginTop = `${-shift()}px`;
    else $("#names").style.paddingBottom = `${innerHeight + shift()}px`;
    sidebar.scrollTop += shift();
  };
}

/**
 * @param {Element} names the server's
 * @param {string} lists a selector of those that keep their order while the user is in the sidebar
 * @param {Element | null} spot
 */
function hold(names, lists, spot) {
  sorted = isHeld() ? document.importNode(names, true) : null;
  if (sorted) holdOrder(names, $$(lists, sidebar), spot);
}

/**
 * The server counts without knowing what was typed into a search among values, and may have had no time for a name.
 * @param {Element} names
 */
function keepValues(names) {
  for (const facet of $$("#names .facet")) {
    const name = findLine(idOf(facet.parentElement), names);
    const wanted = name?.querySelector(":scope > .facet");
    const search = $(":scope > .among [name=contain]", facet);
    if (!wanted || (wanted.firstChild && search?.value === search?.defaultValue)) continue;

    const kept = facet.cloneNode(true);
    for (const count of $$("[data-is] > .n", kept)) {
      count.textContent = findLine(idOf(count.parentElement), wanted)?.querySelector(".n")?.textContent ?? count.textContent;
    }
    wanted.replaceWith(kept);
  }
}

/** @param {Element} names */
function renew(names) {
  const spot = usersSpot();
  const unpin = pin(spot ?? lineInSight());
  keepValues(names);
  hold(names, "#names > ul, ul[aria-label]", spot);
  morph($("#names"), names);
  dispatchEvent(new Event("names"));
  unpin();
  showOpened();
}

/** @param {string} html the content of #names, with new counts */
export function recount(html) {
  if (!sidebar || isUpdating()) return; // the counts would take back the ticks that are on their way

  renew(Object.assign($("#names").cloneNode(), { innerHTML: html }));
}

function release() {
  if (sorted && !isHeld() && !isUpdating()) renew(sorted);
}

/** After Back or a typed filter, the open values may be out of sight. So may those that a key has just opened. */
function showOpenValues() {
  const line = $(location.hash === "#body-names" ? location.hash : "#facet")?.parentElement;
  if (!line || pointer || (sidebar.scrollTop && !location.hash)) return;

  const top = topOf(line) - topOf(sidebar);
  const lowest = location.hash ? sidebar.clientHeight / 2 : sidebar.clientHeight;
  if (top < 0 || top > lowest) sidebar.scrollTop += top - sidebar.clientHeight / 3;
}

/** A name at the lower edge has to leave the pointer, or opening it would seem to do nothing. */
function showOpened() {
  const name = opening.name && findLine(opening.name, sidebar);
  const facet = name && name.querySelector(":scope > .facet");
  if (!facet || !facet.firstChild) return; // values that take long to count come later
  opening.name = "";

  const lines = [...facet.querySelectorAll("li")].slice(0, leastValues);
  const last = lines.at(-1) ?? facet;
  const isBelow = last.getBoundingClientRect().bottom > Math.min(sidebar.getBoundingClientRect().bottom, innerHeight) + 1;
  if (isBelow) last.scrollIntoView({ block: "nearest" });
}

/** @param {Document} page */
function prepareSwap(page) {
  // After "more", the user goes on from the last value.
  const lastValue = used?.closest(".more") && [...(valuesOf(nameLineOf(used))?.querySelectorAll(":scope > [aria-label] > li") ?? [])].at(-1);
  if (lastValue && used?.matches(":focus")) $(".has", lastValue).focus({ preventScroll: true });

  const opened = used?.ariaExpanded === "false" && sidebar.contains(used) ? idOf(nameLineOf(used)) : "";
  const spot = lastValue || usersSpot();
  const unpin = pin(spot ?? lineInSight());
  hold($("#names", page), !used || used.closest(".more, .among") ? ":not(*)" : "[data-ranked]", spot);

  // Other scripts change the height of the bar above the sidebar when the list is shown.
  const focusedName = nameLineOf(document.activeElement);
  queueMicrotask(() => {
    unpin();
    if (!spot || location.hash) showOpenValues();
    opening.name = opened;
    showOpened();
    if (focusedName && document.activeElement === document.body) findLine(idOf(focusedName), sidebar)?.querySelector("a")?.focus();
  });
}

/** @param {PointerEvent} event */
function track(event) {
  pointer = event.composedPath().includes(sidebar) ? { x: event.x, y: event.y } : null;
  release();
}

if (sidebar) {
  addEventListener("listrequest", (event) => (used = /** @type {CustomEvent} */ (event).detail ?? null));
  addEventListener("beforelist", (event) => prepareSwap(/** @type {CustomEvent} */ (event).detail));
  for (const type of /** @type {const} */ (["pointerover", "pointermove", "pointerdown"])) addEventListener(type, track);
  sidebar.addEventListener("pointerleave", (event) => {
    if (event.pointerType === "touch") return;
    pointer = null;
    release();
  });
  sidebar.addEventListener("focusout", () => setTimeout(release));

  if (!location.hash) showOpenValues();
  eachList(() => sidebar.toggleAttribute("data-ready", true)); // tests wait for it
}
