// Automatic columns: they are chosen again as the first messages arrive or when later ones look alike, and stay when the user adds one.
import { tellsMoreApart, twinArrived } from "./alike.js";
import { $, $$, on } from "./dom.js";
import { restart } from "./live.js";
import { adopt, rove } from "./rows.js";

const checkInterval = 500;
const fetchTimeout = 10000;
const scrollKey = "headerglass-scroll";

const table = $("table.rows");
const rows = $("#rows");
const feed = $("#live");

/** How many rows the columns were chosen for. More may have arrived before this module was loaded. */
let chosenFor = Number(table.dataset.provisional);
/** A pointer that happened to rest where the first rows appeared aims at nothing. */
let pointed = chosenFor > 0;

const rowCount = () => $$("[data-seq]", rows).length;
const inUse = () => (pointed && table.matches(":hover")) || table.contains(document.activeElement);

/**
 * @param {Document} page
 * @returns {string} a text that changes with the columns and their widths
 */
function layout(page) {
  return $("#live", page).dataset.url;
}

/** @param {Document} page */
function replaceTable(page) {
  for (const part of [".rows thead", "#rows", "#older", "#shown", ".files ul"]) $(part)?.replaceChildren(...$(part, page).childNodes);
  table.className = $("table.rows", page).className; // the first messages may choose another clock, with wider times
  const { url, after, page: newest, layout: token } = $("#live", page).dataset;
  Object.assign(feed.dataset, { url, after, page: newest, layout: token });

  adopt($$("tr", table));
  rove();
  dispatchEvent(new Event("columns"));
}

async function chooseAgain() {
  const count = rowCount();
  const response = await fetch(feed.dataset.page, { signal: AbortSignal.timeout(fetchTimeout) });
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  if (!$("#rows tr", page) || $("#live", page).dataset.run !== feed.dataset.run) throw new Error("not the same list");

  const changed = table.hasAttribute("data-provisional") ? layout(page) !== layout(document) : tellsMoreApart(page);
  if (changed && (inUse() || !restart(() => replaceTable(page)))) return;

  chosenFor = changed ? rowCount() : count;
  if (!$("[data-provisional]", page)) table.removeAttribute("data-provisional");
}

async function watchArrivals() {
  const due = table.hasAttribute("data-provisional") ? rowCount() !== chosenFor : twinArrived();
  if (due && !inUse() && !$("#live[data-paused], #search")) {
    await chooseAgain().catch(() => (chosenFor = rowCount())); // the next arrival tries again
  }
  setTimeout(watchArrivals, checkInterval);
}

/**
 * Adds the columns that are shown to a link that adds one. The sidebar and the message are rendered without them.
 * @param {Event} event
 */
function keepColumns(event) {
  const link = /** @type {Element} */ (event.target).closest("a");
  const automatic = $$("th[data-automatic]", table).map((head) => head.dataset.column);
  if (!link?.matches(":is(#keys, #inspector) [href*='cols=']")) return;

  const url = new URL(link.href);
  const added = url.searchParams.getAll("cols");
  const chosen = new URLSearchParams(location.search).getAll("cols");
  if (added.join() === chosen.join()) return;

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

const cause = () => new URLSearchParams(location.search).get("cause");

/** A list's controls load a new page. That must be scrolled like this one, or a cause's summary would hide the list. */
function keepScroll() {
  sessionStorage.setItem(scrollKey, JSON.stringify({ of: cause(), left: $("#scroll").scrollLeft, top: scrollY }));
}

function restoreScroll() {
  const kept = JSON.parse(sessionStorage.getItem(scrollKey) || "null");
  sessionStorage.removeItem(scrollKey);
  if (!kept || kept.of !== cause() || location.hash) return;

  $("#scroll").scrollLeft = kept.left;
  scrollTo(0, kept.top);
}

restoreScroll();
on("click", ".rows thead a, [data-cause] :is(.pager a, #keys a:not(li > a), .bar [form])", (event) => event.ctrlKey || event.metaKey || keepScroll());
document.addEventListener("click", keepColumns, { capture: true });
on("submit", "form[action]", (_, form) => passColumns(form, "action"));
on("click", "a[href]:not([href*='/help/'], .reminder *)", (_, link) => passColumns(link, "href"));
table.addEventListener("pointermove", () => (pointed = true));
// Once the user has sorted or turned a page, the columns stay.
if (feed?.dataset.url && !new URLSearchParams(location.search).has("layout")) watchArrivals();
