// @ts-check
// Chooses rows for an action. A chosen row is a mark that was set in this list: another queue or filter ends the choice,
// and leaves the marks for a comparison.
import { $, $$, announce, num, on, root, seqIn, tell } from "./dom.js";
import { narrowExports } from "./exports.js";
import { eachList } from "./listevents.js";
import { perList } from "./liststate.js";
import { keep, mark, marked, markOf, most, unstamped } from "./marks.js";
import { current, open, step } from "./rows.js";

export { diff } from "./marks.js";

/**
 * @typedef {object} Choice
 * @property {string} [scope] stands for the queue and the filter
 * @property {string} [url] of the list. A range such as from=1h has another scope each time that it is loaded.
 * @property {string} [run] changes when the messages of that list are numbered anew
 * @property {Record<string, string>} rows the values of the checkboxes by the rows' marks, "" if no action can take the row
 * @property {string[]} [confirmed] the keys of the rows whose plan the previous page has asked to carry out
 */

const storageKey = "headerglass-choice";
const maxChosen = 1000; // the server limits the size of a form

/** @type {HTMLFormElement | null} */
const form = $("#choice");
const list = $("#rows");
const run = $("#live")?.dataset.run;

/** The key of the row from which Shift chooses a range. */
const range = perList(() => ({ anchor: "" }));

/** @returns {Choice} */
function stored() {
  try {
    return JSON.parse(sessionStorage.getItem(storageKey) || "null") || { rows: {} };
  } catch {
    return { rows: {} };
  }
}

/** @param {Choice} choice */
function store(choice) {
  try {
    sessionStorage.setItem(storageKey, JSON.stringify(choice));
  } catch {
    tell("This browser cannot store the choice");
  }
}

/** The chosen rows. Whatever removes a mark also removes its row from the choice. */
function chosen() {
  const marks = new Set(marked());
  return Object.fromEntries(Object.entries(stored().rows).filter(([key]) => marks.has(key)));
}

/** @param {Record<string, string>} rows */
const storeRows = (rows) => store({ ...stored(), rows });

/** @returns {HTMLElement[]} */
const shownRows = () => $$("#rows tr:has(> .pick)");
/** @param {HTMLElement} row */
const boxOf = (row) => /** @type {HTMLInputElement} */ (row.querySelector(".pick input"));
/** @param {string} key */
const queueOf = (key) => key.slice(0, Math.max(key.lastIndexOf(":"), 0));

/** @param {string[]} keys */
function unmark(keys) {
  keep(marked().filter((/** @type {string} */ key) => !keys.includes(key)));
}

/** Ends a choice that was made in another list. Its marks stay, unless they are too many to compare. */
function enterList() {
  const before = stored();
  const scope = form?.dataset.scope;
  const url = location.href;
  const same = scope && (before.scope === scope || (before.url === url && before.run === run));
  if (!same && marked().length > most) unmark(Object.keys(before.rows));
  store(same ? { ...before, scope } : { scope, url, run, rows: {} });
}

/**
 * @param {HTMLElement[]} rows
 * @param {boolean} wanted
 */
function choose(rows, wanted) {
  const keys = rows.map(markOf);
  const values = Object.fromEntries(rows.map((row) => [markOf(row), boxOf(row).value]));
  const all = { ...chosen(), ...values };
  if (!wanted) {
    unmark(keys);
  } else if (Object.keys(all).length > maxChosen) {
    draw();
    return tell(`At most ${num(maxChosen)} messages can be chosen; use a filter for more`);
  } else {
    storeRows(all);
    keep([...new Set([...marked(), ...keys])]);
  }
  announce(`${num(Object.keys(chosen()).length)} chosen`);
}

/**
 * Toggles a row. In a range, the rows back to the one that was toggled last get the same state.
 * @param {HTMLElement} row
 * @param {boolean} isRange
 */
function toggleRow(row, isRange) {
  const rows = shownRows();
  const to = rows.indexOf(row);
  const last = rows.findIndex((other) => markOf(other) === range.anchor);
  const from = isRange && last >= 0 ? last : to;

  range.anchor = markOf(row);
  choose(rows.slice(Math.min(from, to), Math.max(from, to) + 1), !(range.anchor in chosen()));
}

/** Toggles the checkbox of the row in focus, or only the mark of a message that has none. */
export function toggle() {
  const row = current();
  if (shownRows().includes(row)) toggleRow(row, false);
  else mark();
}

/** Toggles the open message. Its button shows the mark, which may be left from another list. */
export function toggleOpen() {
  const key = markOf($("#inspector article"));
  const row = shownRows().find((other) => markOf(other) === key);
  if (row && !marked().includes(key)) toggleRow(row, false);
  else mark(key);
}

/**
 * Chooses the row in focus and its neighbour, and moves there.
 * @param {number} by
 */
function extend(by) {
  const rows = shownRows();
  const at = rows.indexOf(current());
  if (at < 0 || !rows[at + by]) return;

  range.anchor = markOf(rows[at + by]);
  choose([rows[at], rows[at + by]], true);
  step(by);
}

/** @param {KeyboardEvent} event */
function pressKey(event) {
  const target = /** @type {Element} */ (event.target);
  const row = current();
  if (!row?.dataset.seq || event.ctrlKey || event.metaKey || event.altKey) return;

  if (event.key === "Enter" && target.matches(".pick input")) {
    event.preventDefault(); // it would submit the form
    open(row);
  }
  if (!event.shiftKey || root.dataset.keyboard === "off" || !target.matches("body, #list, #list tbody *")) return;

  const by = { ArrowDown: 1, J: 1, ArrowUp: -1, K: -1 }[event.key];
  if (by) extend(by);
  else if (event.key === "X") toggleRow(row, true);
  else return;
  event.preventDefault();
}

/**
 * Takes over what the rows say now: a chosen message may have left its queue.
 * @returns {Record<string, string>} the chosen rows
 */
function reconcile() {
  const rows = chosen();
  for (const row of shownRows()) {
    const key = markOf(row);
    if (key in rows) rows[key] = boxOf(row).value;
  }
  storeRows(rows);
  return rows;
}

/** @param {Record<string, string>} rows */
const takeable = (rows) => Object.keys(rows).filter((key) => rows[key]);

/** The keys of the rows that the buttons take, which are of one queue. */
const taken = () => takeable(chosen()).filter((key) => queueOf(key) === $("#chosen-queue").value);

/** @param {string[]} keys */
function drawQueues(keys) {
  /** @type {HTMLSelectElement} */
  const select = $("#chosen-queue");
  const selected = select.value;
  const queues = [...new Set(keys.map(queueOf))];
  if (queues.join() !== [...select.options].map((option) => option.value).join()) {
    select.replaceChildren(...queues.map((name) => new Option(name, name, false, name === selected)));
  }
  select.hidden = queues.length < 2;
}

/** @param {Record<string, string>} rows */
function drawBar(rows) {
  const keys = Object.keys(rows);
  const shown = new Set(shownRows().map(markOf));
  const elsewhere = keys.filter((key) => !shown.has(key)).length;
  const untakeable = keys.length - takeable(rows).length;
  drawQueues(takeable(rows));
  const count = taken().length;
  const otherQueues = takeable(rows).length - count;
  const notes = [
    elsewhere && `${num(elsewhere)} not on this page`,
    otherQueues && `${num(otherQueues)} not of ${$("#chosen-queue").value}`,
    untakeable && `${num(untakeable)} that no action can take`,
  ];
  $("#chosen").textContent = `${num(keys.length)} chosen`;
  $("#chosen-note").textContent = notes.filter(Boolean).join(", ");

  $("#choice .takes").hidden = !count;
  for (const label of $$("#choice [data-verb]")) label.textContent = `${label.dataset.verb} ${num(count)}…`;

  const marks = marked().length;
  const compare = $("#compare-chosen");
  compare.hidden = marks < 2 || marks > most;
  compare.href = $("#marks a")?.href ?? "";
  compare.textContent = marks > keys.length ? `Compare ${marks} marked` : "Compare";
}

/**
 * A filter for the rows with these keys. A message that has taken over one of their numbers was received after them.
 * @param {string[]} keys
 */
function filterFor(keys) {
  return [...new Set(keys.map(queueOf))].map((queue) => {
    const ofQueue = keys.filter((key) => queueOf(key) === queue);
    const latest = Math.max(...ofQueue.map((key) => parseInt(key.split("@")[1], 36)));
    const numbers = `$seq IN (${ofQueue.map(unstamped).map(seqIn).join()}) AND $received <= '${new Date(latest + 1).toISOString()}'`;
    return queue ? `($source = '${queue}' AND ${numbers})` : numbers;
  }).join(" OR ");
}

/** Tab stops at one row, and so at one checkbox. */
function roveBoxes() {
  for (const row of shownRows()) boxOf(row).tabIndex = row.querySelector("a")?.tabIndex ?? 0;
}

function draw() {
  const rows = reconcile();
  for (const row of shownRows()) boxOf(row).checked = markOf(row) in rows;
  root.toggleAttribute("data-choosing", Object.keys(rows).length > 0);
  roveBoxes();
  drawBar(rows);
  narrowExports(filterFor(Object.keys(rows)), Object.keys(rows).length);
}

/** @param {HTMLFormElement} bar */
function startList(bar) {
  // A click may have come before this module.
  const early = shownRows().filter((row) => boxOf(row).matches(":checked:focus"));

  addEventListener("marks", draw);
  new MutationObserver(draw).observe(list, { childList: true });
  list.addEventListener("focusin", () => requestAnimationFrame(roveBoxes));
  document.addEventListener("keydown", pressKey);
  on("mousedown", "#rows .pick", (event) => event.shiftKey && getSelection()?.removeAllRanges());
  on("click", "#rows .pick", (event, cell) => {
    if (event.detail) $("a", cell.parentElement).focus({ preventScroll: true }); // the keys go on from this row
    toggleRow(cell.parentElement, event.shiftKey);
  });
  on("change", "#chosen-queue", draw);
  on("click", "#choice summary", () => requestAnimationFrame(() => $("#choice [name=move_to]").focus()));
  bar.addEventListener("reset", (event) => {
    event.preventDefault();
    keep([]);
    $("#list").focus({ preventScroll: true });
  });
  bar.addEventListener("formdata", ({ formData }) => {
    const rows = chosen();
    formData.set("m", "");
    for (const key of taken()) formData.append("m", rows[key]);
  });

  if (early.length) choose(early, true);
  eachList(draw);
}

/** Only the page after a confirmation knows whether the server has refused it, as it does for a mistyped count. */
function dropConfirmed() {
  const { confirmed, ...choice } = stored();
  if (!confirmed) return;

  store(choice);
  if (!$("#refusal")) unmark(confirmed);
}

dropConfirmed();
if (list) eachList(enterList);
if (list && form) startList(form);

// Back may show this page as it was, although another list has been visited since.
addEventListener("pageshow", (event) => {
  if (!event.persisted || !list) return;

  enterList();
  keep(marked());
});

// A confirmed plan uses up the rows that it was made for. Any other action ends the whole choice.
on("submit", "#step", (event) => {
  if (!event.submitter?.value.startsWith("confirm")) return;

  const rows = chosen();
  const planned = $$("input[name=m]").map((field) => field.value);
  const keys = Object.keys(rows);
  const otherQueues = planned.length ? takeable(rows).filter((key) => !planned.includes(rows[key])) : [];
  store({ ...stored(), confirmed: keys.filter((key) => !otherQueues.includes(key)) });
});
