// @ts-check
// Marks the rows whose messages leave the queue while their list is open. They stay in place, and the total, which may
// no longer count them, says how many they are. The status tells how many stored messages have left, but not which.
import { $, $$, count, root } from "./dom.js";
import { fetchForList, isUpdating } from "./listevents.js";
import { perList } from "./liststate.js";
import { feed } from "./live.js";
import { morph } from "./morph.js";
import { isLost } from "./outage.js";

const tickMs = 500;
const retryMs = 3000;
const timeoutMs = 10000;
/** Keeps the URL short enough for a proxy, although each key may name its source. */
const rowsPerRequest = 50;

const live = $("#live");

/** @param {Document} page */
const leftIn = (page) => $("#broker", page)?.dataset.left ?? "";

/**
 * What the offer of those that left and the exports depend on. A list stops hiding them while its queue is in use.
 * @param {Document} page
 */
const barStateOf = (page) => `${Boolean(leftIn(page))} ${Boolean($("#broker[data-hides-left]", page))}`;

const list = perList(() => ({
  /** How many stored messages had left when the rows in `checked` were asked about. */
  left: "",
  /** @type {WeakSet<Element>} */
  checked: new WeakSet(),
  /** The state that the bar was rendered in. */
  bar: barStateOf(document),
  /** @type {Element | null} the Export menu that is to replace the one that is shown */
  exports: null,
}));

/**
 * Whether the rows of another page would replace some that have left, or may have.
 * @param {Document} page
 */
export const dropsRows = (page) =>
  leftIn(page) !== list.left || $$("#rows tr.left").some((row) => !$(`#rows [data-seq="${CSS.escape(row.dataset.seq)}"]`, page));

/** @param {URL} url */
async function ask(url) {
  const { response, text } = await fetchForList(url, { signal: AbortSignal.timeout(timeoutMs) });
  if (!response.ok) throw new Error(response.statusText);
  return text;
}

/** @param {HTMLElement[]} rows */
async function mark(rows) {
  const url = new URL(live.dataset.url || live.dataset.counts, location.href);
  url.pathname = url.pathname.replace(/live$/, "left");
  url.searchParams.set("rows", rows.map((row) => row.dataset.seq).join());
  const left = JSON.parse(await ask(url));

  for (const row of rows) {
    list.checked.add(row);
    const hasLeft = left.rows.includes(row.dataset.seq);
    if (hasLeft === row.classList.contains("left")) continue;

    row.classList.toggle("left", hasLeft);
    if (hasLeft) $(".marks", row).insertAdjacentHTML("afterbegin", left.mark);
    else $("[data-left-mark]", row).remove();
  }
}

async function markRows() {
  const left = leftIn(document);
  if (left !== list.left) list.checked = new WeakSet();

  const unchecked = $$(left ? "#rows [data-seq]" : "#rows tr.left").filter((row) => !list.checked.has(row));
  while (unchecked.length) await mark(unchecked.splice(0, rowsPerRequest));
  list.left = left;
}

/** Only the server knows whether this list leaves out what has left. A search for a text does not. */
async function fetchBar() {
  const url = new URL(live.dataset.page, location.href);
  url.search ||= "view=list"; // the bare URL may lead to Failures
  if (live.dataset.layout) url.searchParams.set("layout", live.dataset.layout);
  const page = new DOMParser().parseFromString(await ask(url), "text/html");
  if (barStateOf(page) !== barStateOf(document)) throw new Error("the status is behind");
  list.bar = barStateOf(page);

  const offer = $("#with-left", page);
  $("#with-left")?.parentElement.remove();
  if (offer) $(".bar .said").insertBefore(offer.parentElement, $(".bar .said > .chips"));
  list.exports = $(".files", page);
}

function renewExports() {
  const menu = $(".files");
  if (!list.exports || !menu || menu.open || "choosing" in root.dataset) return;

  morph(menu, list.exports);
  list.exports = null;
}

/** The feed replaces the whole total, so this follows each change of that. */
function sayInTotal() {
  const rows = $$("#rows tr.left").length;
  const words = rows ? `${count(rows, "row")} here ${rows === 1 ? "has" : "have"} left the queue` : "";
  if (words === ($("#rows-left")?.textContent.trim() ?? "")) return;

  $("#rows-left")?.remove();
  if (words) $("#total")?.append(Object.assign(document.createElement("span"), { id: "rows-left", textContent: ` ${words}` }));
}

async function tick() {
  let pause = tickMs;
  try {
    const isFed = (live.dataset.url || live.dataset.counts) && !feed.stale && !root.dataset.ended;
    if (!isFed || document.hidden || isUpdating() || isLost() || $("#q-error")) return;

    await markRows();
    sayInTotal();
    if (list.bar !== barStateOf(document)) await fetchBar();
    renewExports();
  } catch (error) {
    if (/** @type {Error} */ (error).name !== "AbortError") pause = retryMs; // otherwise another list has come
  } finally {
    setTimeout(tick, pause);
  }
}

new MutationObserver(sayInTotal).observe($(".bar"), { childList: true, subtree: true });
tick();
