// Automatic columns: they are chosen again as the first messages arrive or when later ones look alike, and stay when the user adds one.
import { cutArrived, tellsMoreApart, twinArrived } from "./alike.js";
import { $, $$, on } from "./dom.js";
import { dropsRows } from "./left.js";
import { fetchForList, isUpdating } from "./listevents.js";
import { perList } from "./liststate.js";
import { restart } from "./live.js";
import { adopt, rove } from "./rows.js";

const checkInterval = 500;
const fetchTimeout = 10000;

const rows = $("#rows");
const feed = $("#live");

/** Back may put another table in its place. */
const table = () => $("table.rows");

const choice = perList(() => ({
  /** How many rows the columns were chosen for. More may have arrived before this module was loaded. */
  chosenFor: Number(table().dataset.provisional),
  /** A pointer that happened to rest where the first rows appeared aims at nothing. */
  pointed: Number(table().dataset.provisional) > 0,
  /** Whoever clicks through the values of a filter expects the same columns, whatever arrives. */
  staysChosen: /[?&]layout=/.test(location.search) && /[?&](q|filter)=/.test(location.search),
}));

const rowCount = () => $$("[data-seq]", rows).length;
const inUse = () => isUpdating() || (choice.pointed && table().matches(":hover")) || table().contains(document.activeElement);

/**
 * @param {Document} page
 * @returns {string} a text that changes with the columns and their widths
 */
function layout(page) {
  return $("#live", page).dataset.url;
}

/** @param {Document} page */
function replaceTable(page) {
  for (const part of [".rows thead", "#rows", "#older", "#shown", ".files ul", ".bar [name=time]"]) $(part)?.replaceChildren(...$(part, page).childNodes);
  table().className = $("table.rows", page).className; // the first messages may choose another clock, with wider times
  const { url, after, page: newest, layout: token } = $("#live", page).dataset;
  Object.assign(feed.dataset, { url, after, page: newest, layout: token });

  adopt($$("tr", table()));
  rove();
  dispatchEvent(new Event("columns"));
}

/** @param {boolean} widens the columns stay, and only grow for the values that have arrived */
async function chooseAgain(widens) {
  const count = rowCount();
  const url = new URL(feed.dataset.page, location.href);
  if (widens) url.searchParams.set("layout", feed.dataset.layout);
  const { text } = await fetchForList(url, { signal: AbortSignal.timeout(fetchTimeout) });
  const page = new DOMParser().parseFromString(text, "text/html");
  if (!$("#rows tr", page) || $("#live", page).dataset.run !== feed.dataset.run) throw new Error("not the same list");
  if (dropsRows(page)) throw new Error("rows have left the queue, and stay in the list");

  const changed = widens || table().hasAttribute("data-provisional") ? layout(page) !== layout(document) : tellsMoreApart(page);
  if (changed && (inUse() || !restart(() => replaceTable(page)))) return;

  choice.chosenFor = changed ? rowCount() : count;
  if (!$("[data-provisional]", page)) table().removeAttribute("data-provisional");
}

async function watchArrivals() {
  const due = table().hasAttribute("data-provisional") ? rowCount() !== choice.chosenFor : !choice.staysChosen && twinArrived();
  if (!inUse() && !$("#live:is([data-paused], :not([data-url])), #search") && (due || cutArrived())) {
    await chooseAgain(!due).catch((error) => error.name === "AbortError" || (choice.chosenFor = rowCount())); // the next arrival tries again
  }
  setTimeout(watchArrivals, checkInterval);
}

/** The automatic columns that only a wider screen has. They must not become the user's choice. */
const unseen = () => $$("th:is(.r8, .r9)", table()).filter((head) => !head.offsetWidth).map((head) => head.dataset.column);

/** @param {HTMLAnchorElement} link that removes a column, and makes the others the user's choice */
function dropUnseen(link) {
  const url = new URL(link.href);
  const seen = url.searchParams.getAll("cols").filter((path) => !unseen().includes(path));
  if (!seen.length) return;

  url.searchParams.delete("cols");
  for (const path of seen) url.searchParams.append("cols", path);
  link.href = url.href;
}

/**
 * Adds the columns that are shown to a link that adds one. The sidebar and the message are rendered without them.
 * @param {Event} event
 */
function keepColumns(event) {
  const link = /** @type {Element} */ (event.target).closest("a");
  if (link?.matches(".rows thead a:not(.by)")) return dropUnseen(link);
  if (!link?.matches(":is(#keys, #inspector) [href*='cols=']")) return;

  const url = new URL(link.href);
  const added = url.searchParams.getAll("cols");
  const chosen = new URLSearchParams(location.search).getAll("cols");
  if (added.join() === chosen.join()) return;

  const automatic = $$("th[data-automatic]", table()).map((head) => head.dataset.column).filter((path) => !unseen().includes(path));
  if (feed?.dataset.layout) url.searchParams.set("layout", feed.dataset.layout);
  url.searchParams.delete("cols");
  for (const path of [...automatic.filter((path) => !added.includes(path)), ...added]) url.searchParams.append("cols", path);
  link.href = url.href;
}

/**
 * Gives a plan the columns that are shown now, which may have been chosen after the page was rendered.
 * @param {Element} control a form or a link that leads to a plan
 * @param {"action" | "href"} attribute
 */
function passColumns(control, attribute) {
  const url = new URL(control.getAttribute(attribute) ?? "", location.href);
  if (!feed?.dataset.layout || !url.pathname.endsWith("/actions")) return;
  if (url.searchParams.has("convert")) return; // that plan must show the header that it converts

  url.searchParams.set("layout", feed.dataset.layout);
  control.setAttribute(attribute, url.pathname + url.search);
}

document.addEventListener("click", keepColumns, { capture: true });
on("submit", "form[action]", (_, form) => passColumns(form, "action"));
on("click", "a[href]:not([href*='/help/'], .reminder *, .hold *)", (_, link) => passColumns(link, "href"));
on("pointermove", "table.rows", () => (choice.pointed = true));
watchArrivals();
