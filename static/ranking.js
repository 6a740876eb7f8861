// @ts-check
// A click changes the counts, and so the lists that are sorted by them. While the user is in the sidebar, the next page
// shows those lists in their former order.
import { findLine, idOf, nameLineOf, valuesOf } from "./lines.js";

/**
 * @typedef {object} Ranking
 * @property {string} name
 * @property {string} list its label
 * @property {string[]} lines their ids
 * @property {string[]} markup of each line, for the list that was clicked in
 */

/** @type {[Element, Element[]][]} the lists that are held, with their lines as the server has sorted them */
let sorted = [];

/**
 * @param {Element} sidebar
 * @param {Element} clicked
 * @returns {Ranking[]}
 */
export function rankingsOf(sidebar, clicked) {
  return [...sidebar.querySelectorAll("[data-ranked]")].map((list) => ({
    name: idOf(nameLineOf(list)),
    list: list.ariaLabel ?? "",
    lines: [...list.children].map(idOf),
    markup: clicked.closest("[data-is]")?.parentElement === list ? [...list.children].map((line) => line.outerHTML) : [],
  }));
}

/**
 * A rare value is listed only while it is ticked. Its line stays, without a count, or the next one would come under the pointer.
 * @param {string | undefined} markup
 */
function goneLine(markup) {
  const line = new DOMParser().parseFromString(markup ?? "", "text/html").querySelector("li");
  if (!line) return undefined;

  line.className = "gone";
  line.querySelector(".n")?.replaceChildren();
  return line;
}

/**
 * @param {Element} sidebar
 * @param {Ranking[]} rankings
 */
export function holdRankings(sidebar, rankings) {
  for (const ranking of rankings) {
    const lists = [...(valuesOf(findLine(ranking.name, sidebar))?.children ?? [])];
    const list = lists.find((other) => other.ariaLabel === ranking.list);
    if (!list) continue;

    const lines = [...list.children];
    sorted.push([list, lines]);
    const former = ranking.lines.map((id, i) => lines.find((line) => idOf(line) === id) ?? goneLine(ranking.markup[i]));
    list.prepend(...former.filter((line) => line !== undefined));

    const isExcluding = list.querySelector(".excluded") !== null;
    for (const box of list.querySelectorAll(".gone > .check")) box.ariaChecked = String(isExcluding);
  }
}

export function releaseRankings() {
  for (const [list, lines] of sorted) list.replaceChildren(...lines);
  sorted = [];
}
