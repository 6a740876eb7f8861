// @ts-check
// A link in the sidebar has the filter of its page, so a second click during a load would undo the first. This sends
// such clicks along, as the parameter "click", and shows each at once.
//
// No script gets the input that comes while one page replaces another. So a checkbox, which is seldom ticked alone,
// starts its load only once the user pauses or leaves the sidebar.

/** @typedef {string[][]} Clicks the parameters of clicks, in their order */

const storageKey = "headerglass-clicks";
const leastPauseMs = 400;
/** Someone who has ticked twice within this time probably goes on at that pace. */
const seriesMs = 1000;

/** The page that is wanted, before the clicks in queued. It is "" until the first click. */
let base = "";
/** @type {Clicks} */
let queued = [];
/** @type {Clicks} all since this page was rendered */
let all = [];
/** @type {Clicks} those that no load has yet. If this page is replaced all the same, the next one sends them. */
let unsent = [];

let isLoading = false;
let timer = 0;
let lastClick = 0;
let pauseMs = leastPauseMs;

/** @type {(() => void)[]} */
const undo = [];

/** @param {Clicks} [pressed] a click that has begun */
function save(pressed = []) {
  sessionStorage.setItem(storageKey, JSON.stringify({ unsent: [...unsent, ...pressed], lastClick }));
}

/** @param {boolean} waits */
function setTimer(waits) {
  clearTimeout(timer);
  timer = waits ? setTimeout(load, pauseMs) : 0;
  document.querySelector("#keys")?.toggleAttribute("data-waiting", waits); // for tests, which must expect the load
}

function load() {
  setTimer(false);
  isLoading = true;
  unsent = [];
  save();

  const url = new URL(base);
  for (const [name, value] of queued) url.searchParams.append(name, value);
  if (url.href === location.href) location.reload();
  else location.assign(url);
}

/** Cancelling a load also cancels the imports of this page, whose failures do not matter on a page that is about to go. */
function cancelLoad() {
  addEventListener("unhandledrejection", (event) => event.preventDefault());
  undo.push(() => location.reload());
  stop();
  isLoading = false;
}

function postpone() {
  if (isLoading) cancelLoad();
  setTimer(true);
}

/**
 * Returns what a link does to the filter, or nothing for one that opens a name or adds a column.
 * @param {Element} link
 * @returns {Clicks}
 */
function clicksOf(link) {
  const line = link.closest("li");
  if (link.matches(".clear")) return [["click", `clear ${line?.dataset.name}`]];
  if (!line?.dataset.is) return [];

  let verb = link.matches(".check") ? "toggle" : "only";
  if (link.matches(".not")) verb = line.parentElement?.hasAttribute("data-several") ? "except" : "not";
  return [["click", `${verb} ${line.dataset.is}`]];
}

/**
 * @param {Element | null} box
 * @param {boolean} isTicked
 */
function setBox(box, isTicked) {
  if (!box) return;

  const before = box.ariaChecked;
  undo.push(() => (box.ariaChecked = before));
  box.ariaChecked = String(isTicked);
}

/** @param {Element} link */
function showTick(link) {
  const name = link.closest("li[data-name]");
  const boxes = [...(name?.querySelectorAll(".check") ?? [])].filter((box) => box.closest("li[data-name]") === name);
  const own = link.parentElement?.querySelector(":scope > .check") ?? null;

  if (link.matches(".check")) {
    setBox(link, link.ariaChecked !== "true");
  } else if (link.matches(".not")) {
    const keepsOthers = !boxes.some((box) => box !== own && box.ariaChecked === "true");
    for (const box of boxes) if (keepsOthers || box === own) setBox(box, box !== own);
  } else {
    for (const box of boxes) setBox(box, box === own);
  }
}

/** @param {Clicks} clicks */
function add(clicks) {
  base ||= location.href.split("#")[0];
  queued.push(...clicks);
  all.push(...clicks);
  unsent.push(...clicks);
}

/**
 * Loads another page under the filter that the clicks so far have made.
 * @param {string} url
 */
export function open(url) {
  base = url;
  queued = [...all];
  load();
}

/**
 * Follows a link of the sidebar.
 * @param {HTMLAnchorElement} link
 */
export function follow(link) {
  const clicks = clicksOf(link);
  if (!clicks.length) return open(link.hash === "#found" ? link.href.split("#")[0] : link.href);

  showTick(link);
  const isFirst = !base && !link.closest(".gone");
  add(clicks);
  if (isFirst) {
    base = link.href; // the server has written it with the counted values at hand
    queued = [];
  }

  const gap = Date.now() - lastClick;
  pauseMs = leastPauseMs + (gap < seriesMs ? gap : 0);
  lastClick = Date.now();
  save();
  if (isLoading || timer || link.matches(".check")) postpone();
  else load();
}

/**
 * Sends the form of a range.
 * @param {HTMLFormElement} form
 */
export function sendRange(form) {
  const fields = [...new FormData(form)].map(([name, value]) => [name, String(value)]);
  const isClick = (/** @type {string[]} */ [name]) => ["click", "min", "max"].includes(name);

  base ||= `${form.action}?${new URLSearchParams(fields.filter((field) => !isClick(field)))}`;
  add(fields.filter(isClick));
  load();
}

/**
 * Keeps the page while a button is down, since a click needs both its ends on one page.
 * @param {Element} link
 */
export function press(link) {
  if (!isLoading && !timer) return;

  postpone();
  save(clicksOf(link));
}

/**
 * Waits longer, because the user has moved on to another checkbox, or is typing.
 * @param {number} [ms] at least
 */
export function linger(ms = 0) {
  pauseMs = Math.max(pauseMs, ms);
  if (timer || (isLoading && all.length)) postpone();
}

/** Ends the wait for further clicks. */
export function flush() {
  if (timer) load();
}

/** @param {Element} sidebar */
export function resumeClicks(sidebar) {
  /** @type {{ unsent: Clicks, lastClick: number } | null} */
  const kept = JSON.parse(sessionStorage.getItem(storageKey) ?? "null");
  sessionStorage.removeItem(storageKey);
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  if (!kept || navigation?.type === "back_forward") return;

  lastClick = kept.lastClick;
  if (!kept.unsent.length) return;

  for (const link of sidebar.querySelectorAll("[data-is] > a")) {
    if (kept.unsent.some(([, click]) => click === clicksOf(link)[0]?.[1])) showTick(link);
  }
  add(kept.unsent);
  save();
  postpone();
}

// Back may bring this page as it was left.
addEventListener("pageshow", (event) => {
  if (!event.persisted) return;

  for (const step of undo.splice(0).reverse()) step();
  setTimer(false);
  isLoading = false;
  base = "";
  queued = [];
  all = [];
  unsent = [];
  sessionStorage.removeItem(storageKey);
});
