// @ts-check
// The first rows decide the columns and what is left out of them. Rows that arrive later may differ in just that.
import { $, $$ } from "./dom.js";
import { eachList } from "./listevents.js";
import { perList } from "./liststate.js";

const lettersPerStep = 4;
const bodySteps = 10;
const shortValue = 20;
const firstPause = 1000;
const longestPause = 8000;

const rows = $("#rows");

const watch = perList(() => ({
  /** The newest row that the columns are known to suit. */
  checked: newest(),
  /** Equal messages look alike whatever the columns, so a check that changes nothing delays the next. */
  pause: firstPause,
  nextCheck: 0,
  /** The newest row whose short values are known to fit, or to have been reported. */
  measured: newest(),
}));

/** @param {Element} head */
const lettersOf = (head) => lettersPerStep * Number(head.className.match(/\bw(\d+)/)?.[1] ?? bodySteps);

/**
 * Leaves out the start and the end that a cell shows only if it has room to spare.
 * @param {Element | null} cell
 */
function textOf(cell) {
  const parts = [...(cell?.querySelector("bdi")?.childNodes ?? [])];
  return parts.map((part) => (part instanceof Element && part.matches("i:not(.e), u") ? "" : part.textContent)).join("");
}

function newest() {
  return $("[data-seq]", rows)?.dataset.seq;
}

/**
 * @param {Document} page
 * @returns {Map<string, string>} what fits into the cells of each row, newest first
 */
function looks(page) {
  const widths = $$(".rows th.col:not(.spare)", page).map(lettersOf);
  /**
   * @param {HTMLElement} cell
   * @param {number} column
   */
  const visible = (cell, column) => {
    const text = cell.querySelector("time")?.dateTime ?? textOf(cell);
    return cell.querySelector(".tail:not(.start)") ? text.slice(-widths[column]) : text.slice(0, widths[column]);
  };

  return new Map($$("#rows [data-seq]", page).map((row) => [row.dataset.seq, $$(".col:not(.spare)", row).map(visible).join("\n")]));
}

/** Reports whether a short value has arrived that its column is too narrow for. */
export function cutArrived() {
  const all = $$("[data-seq]", rows);
  const known = all.findIndex((row) => row.dataset.seq === watch.measured);
  const arrivals = known < 0 ? all : all.slice(0, known);
  watch.measured = newest();

  return $$(".rows th.col:not(.text)").some((head) => arrivals.some((row) => {
    const letters = textOf(row.cells[head.cellIndex]).length;
    return letters > lettersOf(head) && letters <= shortValue;
  }));
}

/** Reports whether a row has arrived that looks like another, and it is time to ask for better columns. */
export function twinArrived() {
  if (newest() === watch.checked || Date.now() < watch.nextCheck) return false;

  const shown = looks(document);
  const all = [...shown.values()];
  const known = [...shown.keys()].indexOf(watch.checked);
  const arrivals = known < 0 ? all : all.slice(0, known);
  const found = arrivals.some((look, i) => all.includes(look, i + 1));
  if (found) watch.nextCheck = Date.now() + watch.pause;
  else watch.checked = newest();
  return found;
}

/**
 * Reports whether the columns of a newer page tell more of its rows apart.
 * @param {Document} page
 */
export function tellsMoreApart(page) {
  const before = looks(document);
  const after = looks(page);
  const common = [...after.keys()].filter((seq) => before.has(seq));
  /** @param {Map<string, string>} seen */
  const distinct = (seen) => new Set(common.map((seq) => seen.get(seq))).size;

  const better = distinct(after) > distinct(before);
  if (!better) watch.checked = common[0] ?? watch.checked;
  watch.pause = better ? firstPause : Math.min(2 * watch.pause, longestPause);
  return better;
}

/** Hides a date or the redelivered mark while every row has it, as the server does for the first rows. */
function hideShared() {
  const all = $$("[data-seq]", rows);
  const marks = $$(".again", rows);
  for (const mark of marks) mark.hidden = all.length > 1 && marks.length === all.length;

  for (const heading of $$(".rows thead .day")) {
    const column = heading.closest("th").cellIndex;
    const days = all.flatMap((row) => $$(".day", row.cells[column]));
    const shared = days.every((day) => day.textContent.trim() === heading.title);
    heading.hidden = !shared;
    for (const day of days) day.hidden = shared;
  }
}

new MutationObserver(hideShared).observe(rows, { childList: true });
eachList(hideShared);
