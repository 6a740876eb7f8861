// What the page shows, as far as a control may change it. The files of this directory share one scope, and run before
// each page, after walk/watch.js.

/**
 * @typedef {ReturnType<typeof look>} Look
 * @typedef {{problem: string, busy?: boolean, final?: boolean}} Finding
 */

/** @type {(selector: string, within?: ParentNode) => any} */
const $ = (selector, within = document) => within.querySelector(selector);
/** @type {(selector: string, within?: ParentNode) => any[]} */
const $$ = (selector, within = document) => [...within.querySelectorAll(selector)];
/** @param {Element | null | undefined} element */
const textOf = (element) => (element?.textContent ?? "").replace(/\s+/g, " ").trim();
/** @param {string} text */
const numberIn = (text) => Number(text.match(/\d[\d,]*/)?.[0].replaceAll(",", ""));
/** @type {(name: string, url?: string) => string} */
const parameter = (name, url = location.href) => new URL(url, location.href).searchParams.get(name) ?? "";
const nextFrame = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));

// The last page writes into the storage while it is left, so the next one has to clear it.
if (window.name === "forget") {
  window.name = "";
  sessionStorage.clear();
  localStorage.clear();
}

function forget() {
  window.name = "forget";
  document.cookie = "headerglass-zone=; path=/; max-age=0";
  return { problem: "" };
}

// Reading the clipboard would need a permission and the focus.
let copied = "";
navigator.clipboard.writeText = async (text) => void (copied = text);
navigator.clipboard.write = async ([item]) => void (copied = await (await item.getType("text/plain")).text());

// A toast may be gone before a busy machine looks at it.
let toast = "";
let firstRow = "";
addEventListener("DOMContentLoaded", () => {
  firstRow = rowKeys()[0] ?? "";
  if ($("#toast")) new MutationObserver(() => (toast = textOf($("#toast")))).observe($("#toast"), { childList: true });
});

// Drawing a live list can take all the time that a busy machine gives the browser. What the websockets bring therefore
// waits until the tour needs it, but not so long that the page would report a lost connection.
/** @type {(() => void)[]} */
const heldBack = [];
const { set: listen } = Object.getOwnPropertyDescriptor(WebSocket.prototype, "onmessage");
Object.defineProperty(WebSocket.prototype, "onmessage", {
  set(receive) {
    listen.call(this, (event) => heldBack.push(() => this.readyState === WebSocket.OPEN && receive(event)));
  },
});
const deliverFeed = () => heldBack.splice(0).forEach((deliver) => deliver());
setInterval(deliverFeed, 5000);

async function nextPoll() {
  await new Promise((resolve) => setTimeout(resolve, 40));
  deliverFeed();
}

const rowKeys = () => $$("#rows [data-seq]").map((row) => row.dataset.seq);

function pageName() {
  const [, name] = location.pathname.replace(/^\/s\/[^/]+/, "").split("/");
  if (name === "m") return "message";
  if (name) return name;
  if ($("#cause")) return "cause";
  return $("#rows") ? "list" : $("main.failures") ? "failures" : "queues";
}

/** The pages that show a selection of messages. The others have neither a queue nor a filter. */
const selectingPages = ["list", "message", "cause", "failures", "kinds", "views"];

/** A message of the list of all queues has its own queue in its path. */
const queueName = () => (parameter("all") ? "" : decodeURIComponent(location.pathname.match(/^\/s\/([^/]+)/)?.[1] ?? ""));

/** The text that the page shows, without what changes by itself when messages arrive. */
function stillText() {
  const parts = $("#live") ? $$("#inspector, #empty, .rows thead, #marks, header.top form") : $$("main, header.top form");
  return parts.map((part) => part.innerText).concat($("#find")?.value).join().replace(/[\d,.\s]+/g, " ");
}

function look() {
  const sorted = $(".rows th[aria-sort$=ending]");
  const passedOn = $("#kinds")?.href; // a form's URL also has the fields that the server has overruled
  return {
    page: pageName(),
    url: location.href,
    queue: queueName(),
    filter: $("#filter #q")?.defaultValue ?? "",
    heading: textOf($("h1")),
    rows: rowKeys(),
    times: $$("#rows [data-seq] th time").map((time) => Date.parse(time.dateTime)),
    total: numberIn(textOf($("#total"))),
    columns: $$(".rows th[data-column]").map((head) => head.dataset.column),
    shownColumns: $$(".rows th[data-column]").filter((head) => head.checkVisibility()).map((head) => head.dataset.column),
    order: sorted ? `${sorted.dataset.column ?? "time"} ${sorted.ariaSort}` : "",
    from: parameter("from", passedOn),
    to: parameter("to", passedOn),
    focusedRow: (document.activeElement?.closest("#rows tr") ?? $("#rows .sel"))?.dataset.seq ?? "",
    message: $("#inspector article")?.dataset.seq ?? "",
    part: textOf($("#inspector .tabs [aria-current]")),
    feed: textOf($("#live")),
    marked: numberIn(textOf($("#marks"))) || 0,
    settings: { ...document.documentElement?.dataset }, // a page that has just begun to load is empty
    opened: $$("details[open], :popover-open").length,
    scrolled: $$("html, main, #inspector").map((part) => Math.round(part.scrollTop)).join(),
    text: stillText(),
    toast,
    copied,
    download: "",
    at: Date.now(),
  };
}

/** Says why the page is about to change, or returns "". */
function unrest() {
  const root = document.documentElement;
  if (document.readyState !== "complete") return "the page is loading";
  return walk.leaving || "updating" in root.dataset || walk.requests.size || root.hidden || "reload" in root.dataset ? "the page is about to change" : "";
}

/** @returns {Promise<Finding>} */
async function rest() {
  await (unrest() ? new Promise((resolve) => setTimeout(resolve, 40)) : nextFrame());
  return { problem: unrest(), busy: Boolean(unrest()) };
}

/** @returns {Promise<Finding>} */
async function arrived() {
  await nextPoll();
  return { problem: (rowKeys()[0] ?? "") === firstRow ? "the first row is the same" : "" };
}

/**
 * Keeps the paused list from reading its feed until more has arrived than the feed sends, and then shows the new rows.
 * @returns {Promise<Finding>}
 */
async function stall() {
  const burst = 200;
  const stored = () => {
    const request = new XMLHttpRequest();
    request.open("GET", `${location.pathname}api/count`, false);
    request.send();
    return JSON.parse(request.responseText).count;
  };

  if (textOf($("#live")) === "Pause") $("#live").click();
  for (const enough = stored() + burst; stored() < enough;);
  const waiting = () => numberIn(textOf($("#pill")));
  while (waiting() < burst) await nextPoll();
  // Of a single batch, the list shows only a screenful.
  for (const first = waiting(); waiting() === first;) await nextPoll();
  $("#pill button").click();
  return { problem: $("#rows .gap a") ? "" : "every message is shown", busy: true };
}

/** Two pages with the same state offer the same controls, with the same effects. */
function whereabouts() {
  const { url, message, feed, focusedRow, marked, settings, opened, scrolled } = look();
  const isTyping = document.activeElement?.matches("input, textarea, select, #hex");
  const state = JSON.stringify([url, message, feed, focusedRow, marked, settings, opened, scrolled, isTyping, { ...localStorage }]);
  return { document: performance.timeOrigin + walk.updates, url: location.pathname + location.search, state };
}

/**
 * Asks the API how many messages of the page's queue match.
 * @param {Record<string, string>} selection
 * @param {string} [queue]
 */
async function countOf(selection, queue = queueName()) {
  const response = await fetch(`${queue ? `/s/${queue}` : ""}/api/count?${new URLSearchParams(selection)}`);
  return (await response.json()).count;
}

/**
 * Whether a message matches a filter.
 * @param {string} key as in data-seq
 * @param {string} filter
 */
async function matches(key, filter) {
  const [seq, queue] = key.split(":").reverse();
  return (await countOf({ q: `(${filter}) AND $seq = ${seq}` }, queue)) === 1;
}
