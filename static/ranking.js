// @ts-check
// New counts change which lines the server lists, and their order. While the user is in the sidebar, the lines that
// are shown keep their order, and new ones come last.
import { findLine, idOf, nameLineOf, valuesOf } from "./lines.js";

/** The most frequent of many values can change every second, and a list must not grow without end. */
const maxGone = 20;

/**
 * A rare value is listed only while it is ticked. Its line stays, without a count, or the next one would come under the pointer.
 * @param {Element} line
 * @param {Element} list the server's
 */
function goneLine(line, list) {
  const gone = /** @type {Element} */ (line.cloneNode(true));
  gone.className = "gone";
  gone.querySelector(".n")?.replaceChildren();
  gone.querySelector(".check")?.setAttribute("aria-checked", String(list.querySelector(".excluded") !== null));
  return gone;
}

/**
 * @param {Element} shown a list of the sidebar
 * @param {Element} names the server's sidebar
 */
function successorOf(shown, names) {
  const name = nameLineOf(shown);
  if (!name) return findLine(idOf(shown.firstElementChild), names)?.parentElement;

  const wanted = findLine(idOf(name), names);
  const lists = shown.matches(".types") ? wanted?.querySelector(":scope > .facet")?.children : valuesOf(wanted)?.children;
  return [...(lists ?? [])].find((list) => list.ariaLabel === shown.ariaLabel);
}

/**
 * Sorts the server's lines like those that are shown.
 * @param {Element} names the server's sidebar
 * @param {Element[]} lists those that are to keep their order
 * @param {Element | null} line the one that the user is on
 */
export function holdOrder(names, lists, line) {
  for (const shown of lists) {
    const wanted = successorOf(shown, names);
    if (!wanted || shown.parentElement?.querySelector(":scope > .partial")) continue;

    const successors = new Map([...wanted.children].map((other) => [idOf(other), other]));
    const isUsed = line?.matches("[data-is]") && line.parentElement === shown;
    const gone = isUsed ? [...shown.children].filter((other) => !successors.has(idOf(other))) : [];
    for (const [i, other] of gone.entries()) if (i < maxGone || other === line) successors.set(idOf(other), goneLine(other, wanted));

    wanted.prepend(...[...shown.children].flatMap((other) => successors.get(idOf(other)) ?? []));
  }
}
