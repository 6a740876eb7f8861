// The live feed: rows put above the others as they arrive, at the pace this browser paints them. A list whose rows
// stand still has the same feed without rows, and standing.js offers what that has counted.
import { $, announce, count, num, put, root, seqIn, tell } from "./dom.js";
import { eachList, fetchForList } from "./listevents.js";
import { perList } from "./liststate.js";
import * as morph from "./morph.js";
import { isUnreachable, report } from "./outage.js";
import { keepPause, wasPaused } from "./place.js";
import { adopt, rove } from "./rows.js";
import { summary } from "./summary.js";
import { showList } from "./update.js";
import { moment } from "./zone.js";

const maxRows = 150; // every arrival lays them all out again, before a key is answered
const button = $("#live");
const rows = $("#rows");
const scroll = $("#scroll");
const pill = $("#pill");
const calm = matchMedia("(prefers-reduced-motion: reduce)");

export const feed = perList(() => ({
  after: 0, // everything up to it is on the page or in waiting: a number, or of several sources a text
  stays: false, // the reader has opened a message or gone from a row to a control, and has not asked for newer ones since
  waiting: [], // batches that came while paused, oldest first: {html, count, missed}
  fresh: 0, // messages in waiting, shown or not
  unsaid: 0,
  unsure: false, // some messages came too fast to be looked at
  loading: undefined, // whether the first read lasts, once the explorer has said so
  stale: false, // numbers on this page mean other messages now; see restart.js
  status: {}, // the parts around the rows that are not in place yet, because the reader was in them
}));

const feedURL = () => button.dataset.url || button.dataset.counts;

let socket = null;
let byHand = false;
let attempts = 0;
let timer = 0;
let polls = false; // the explorer answers, but its websocket does not get through
let heard = Date.now(); // when the explorer last said something
let called = 0; // when it was last called
let offline = false; // the browser says so, and nothing has come since
let leaving = 0; // when another page began to load, at which Firefox closes the websocket

let held = false; // the pointer is down in the rows
let aiming = 0; // a timer while the mouse moves over them
let pointer = "";

const wide = matchMedia("(min-width: 900px)");

const reading = () => root.dataset.view === "message";

/** Whether the reader is somewhere that new rows would push away. */
function busy() {
  feed.stays ||= reading() && Boolean(button.dataset.url);
  if (feed.stays || reading()) return true;

  const away = wide.matches ? scroll.scrollTop > 8 : scroll.getBoundingClientRect().top < -40;
  const selection = getSelection();
  return away || rows.contains(document.activeElement) || (!selection.isCollapsed && rows.contains(selection.anchorNode));
}

/** Rows do not move while one is aimed at, nor between press and release: the click would be on another. */
export const paused = () => byHand || held || aiming > 0 || busy();

const resumable = () => byHand || (busy() && !reading());

function aim(event) {
  const before = pointer;
  pointer = `${event.clientX} ${event.clientY}`;
  // Where there is no pointing there is no aim, and rows that move under a mouse that lies still are none either.
  if (event.pointerType !== "mouse" || pointer === before) return;
  clearTimeout(aiming);
  aiming = setTimeout(() => {
    aiming = 0;
    draw();
  }, 1000);
  draw();
}

function release() {
  if (!held) return;
  held = false;
  requestAnimationFrame(draw); // after the click
}

/** Whether what the page says of the explorer may no longer be so: it says something at least every 5 s. */
const lost = () => offline || Date.now() - heard > 10000 || (attempts > 0 && !polls && Date.now() - leaving > 10000);

function label(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

function draw() {
  const dead = lost();
  report("feed", dead ? `No updates since ${moment(new Date(heard))}.` : "");
  if (!button.dataset.url) return;
  const still = paused();
  if (still) button.dataset.paused = byHand ? "button" : "auto";
  else delete button.dataset.paused;
  label($(".word", button), dead ? root.dataset.ended || "Reconnecting" : resumable() ? "Resume" : polls ? "Every 5 s" : "Pause");
  pill.hidden = !(still && feed.fresh > 0);
  label($("button", pill), `Show ${num(feed.fresh)} new`);
  if (!still && feed.waiting.length) flush();
}

function take(batch) {
  feed.fresh += batch.count + batch.missed;
  feed.unsaid += batch.count + batch.missed;
  if (!button.dataset.url) return;
  feed.waiting.push(batch);
  let kept = 0;
  // What would fall off the end of the page need not wait for it.
  for (let i = feed.waiting.length - 1; i >= 0; i--) {
    kept += feed.waiting[i].count;
    if (kept > maxRows && i > 0) {
      const dropped = feed.waiting.splice(0, i);
      feed.waiting[0].missed += dropped.reduce((n, b) => n + b.count + b.missed, 0);
      break;
    }
  }
  draw();
}

function flush() {
  if (!feed.waiting.length) return;
  $("#empty")?.remove();
  scroll.classList.remove("bare");
  const before = rows.firstElementChild;
  // Nobody scrolls through what rushes past: where a part of it is left out, a screenful is enough, and drawn sooner.
  const most = !polls && feed.waiting.length === 1 && feed.waiting[0].missed ? innerHeight / 24 : maxRows;
  for (const batch of feed.waiting) rows.insertAdjacentHTML("afterbegin", batch.html + (batch.missed ? gap(batch) : ""));
  feed.waiting = [];
  feed.fresh = 0;
  button.dataset.after = feed.after; // where the feed continues if Back restores these rows
  // What has no place here any more is a page away.
  if (rows.children.length > most && !$("#older a")) $("#older").innerHTML = '<a class="button" rel="next">Older</a>';
  while (rows.children.length > most) rows.lastElementChild.remove();
  const added = [];
  for (let row = rows.firstElementChild; row && row !== before; row = row.nextElementSibling) added.push(row);
  adopt(added);
  if (!$("a[tabindex='0']", rows)) rove();
  const seqs = [...rows.children].flatMap((row) => row.dataset.seq || []);
  if (!seqs[0]) return;
  const older = $("#older [rel=next]");
  if (older) older.href = page(cursorAt(seqs.at(-1)));
}

/** Numbers of one source are told from what only the explorer can compare. */
const cursor = (text) => (/^\d+$/.test(text) ? +text : text);
const upTo = (to) => (typeof to === "string" ? to : Math.max(feed.after, to || 0));

/**
 * The list of one queue takes a number as its cursor, and the list of all queues a row's whole key.
 * @param {string} key
 */
const cursorAt = (key) => (typeof feed.after === "number" ? seqIn(key) : key);

/** The page of messages before a cursor, with the same columns. */
function page(before) {
  const url = new URL(button.dataset.page, location);
  url.searchParams.set("before", before);
  if (button.dataset.layout) url.searchParams.set("layout", button.dataset.layout);
  return url.href;
}

/** The cursor of what a batch has left out: that is older than its rows, or ends where the batch does. */
function gapCursor({ html, to }) {
  const oldest = [...html.matchAll(/<tr [^>]*data-seq="([^"]+)"/g)].at(-1);
  if (oldest) return cursorAt(oldest[1]);
  return typeof to === "string" ? to : to + 1;
}

// One cell: one over more columns than are shown would make new ones. An address has no quotes.
const gap = (batch) =>
  `<tr class="gap"><td><a tabindex="-1" href="${page(gapCursor(batch))}">${count(batch.missed, "message")} not shown</a></td></tr>`;

// The acknowledgement waits for the paint: a browser that falls behind is sent less. What took long to paint is
// followed by a rest, so that at least half of the time is left for the reader's own doing.
function acknowledge(to) {
  const ws = socket;
  const begin = performance.now();
  const send = () => ws?.readyState === 1 && ws.send(JSON.stringify({ ack: to }));
  requestAnimationFrame(() => setTimeout(() => {
    const took = performance.now() - begin;
    setTimeout(send, took > 40 ? 3 * took : 0);
  }));
}

/** Notes that the explorer has said something. */
function hear() {
  const dead = lost();
  heard = Date.now();
  offline = false;
  if (dead) draw();
}

function receive(message) {
  hear();
  if (message.t === "reset") Object.assign(feed, { stale: true, loading: undefined });
  if (message.t === "status") feed.loading = Boolean(message.loading);
  if (feed.stale) return;
  switch (message.t) {
    case "rows":
      feed.after = upTo(message.to);
      if (message.html || message.skipped) {
        take({ html: message.html || "", count: message.count || 0, missed: message.skipped || 0, to: message.to });
      }
      acknowledge(message.ack || message.to);
      break;
    case "gap":
      feed.after = upTo(message.to);
      if (button.dataset.url) take({ html: "", count: 0, missed: message.count || 0, to: message.to });
      else feed.unsure ||= message.reason === "behind";
      break;
    case "status":
      Object.assign(feed.status, message);
      status();
      break;
  }
}

// The explorer sends a part only when it changes, so one that cannot be shown now is kept for later.
function status() {
  const { html, sources, total } = feed.status;
  const waits = $("#safety:popover-open, #broker form.on:focus-within"); // Enter would press what has taken a button's place
  if (html && $("#broker") && !waits) {
    morph.status(html);
    $("#causes:not([aria-current])")?.toggleAttribute("hidden", Boolean($("[data-healthy]")));
  }
  put("#sources", sources);
  feed.status = { html: waits && html, total: !summary(feed.status) && total };
}

/** The address of the feed, from where this page has got. */
function address() {
  const url = new URL(feedURL(), location.origin);
  url.searchParams.set("after", feed.after);
  url.searchParams.set("run", button.dataset.run);
  return url;
}

// Where something between the browser and the explorer does not pass websockets, their messages are asked for instead.
async function poll() {
  if (attempts < 2 || document.hidden || root.dataset.ended || isUnreachable()) return;
  try {
    const from = address().href;
    const { response: answer, text } = await fetchForList(from.replace("/live?", "/poll?"), { signal: AbortSignal.timeout(10000) });
    // Not a proxy's answer: the queue is closed, or a restart has forgotten the key of a long filter.
    if ([404, 410].includes(answer.status) && answer.headers.has("Content-Security-Policy")) {
      return Object.assign(feed, { stale: true, loading: false });
    }
    if (!answer.ok) throw answer;
    if (attempts < 2 || from !== address().href) return; // the websocket is back, or another poll was faster
    const messages = JSON.parse(text);
    if (!polls) tell("WebSocket unavailable: polling every 5 s");
    polls = true;
    messages.forEach(receive);
  } catch (error) {
    polls &&= error.name === "AbortError"; // another list has come
  }
  draw();
}

function connect() {
  clearTimeout(timer);
  if (socket || document.hidden || root.dataset.ended) return;
  const url = address();
  url.protocol = location.protocol === "https:" ? "wss:" : "ws:";
  const from = feed.after;
  if (calm.matches) url.searchParams.set("slow", "1");
  const ws = new WebSocket(url);
  socket = ws;
  called = Date.now();
  ws.onopen = () => {
    if (from !== feed.after) { // asked for meanwhile: it would come twice
      disconnect();
      connect();
      return;
    }
    attempts = 0;
    polls = false;
    draw();
  };
  ws.onmessage = (event) => socket === ws && receive(JSON.parse(event.data));
  ws.onclose = () => {
    if (socket === ws) retry();
  };
}

function retry() {
  disconnect();
  if (document.hidden) return;
  if (++attempts === 2) poll();
  timer = setTimeout(connect, Math.min(30000, 500 * 2 ** attempts) * (0.5 + Math.random() / 2));
  draw();
}

/** A connection may be dead without an end: a network that is gone, an explorer that stands still. */
function watch() {
  if (socket && Date.now() - Math.max(heard, called) > 20000) retry();
  status();
  draw();
}

function disconnect() {
  clearTimeout(timer);
  const ws = socket;
  socket = null;
  if (ws?.readyState === WebSocket.CONNECTING) ws.onopen = () => ws.close(); // closing it now would count as a failure
  else ws?.close();
}

/** Follows on from another table, which `replace` puts in place. Reports false while the list must stand still. */
export function restart(replace) {
  if (paused()) return false;

  disconnect();
  replace();
  feed.waiting = [];
  feed.fresh = 0;
  feed.after = cursor(button.dataset.after);
  connect();
  return true;
}

export function toggle() {
  if (!button || (button.dataset.url && $("[data-stopped]"))) return;
  if (!button.dataset.url) {
    keepPause(false);
    showList(button.dataset.latest);
    return;
  }
  byHand = !resumable();
  keepPause(byHand);
  if (!byHand) showNew();
  announce(byHand ? "Live feed paused" : "Live feed resumed");
  draw();
}

/** Shows what waits; the feed stays paused if it was paused by hand, or a message is open. */
export function showNew() {
  if (!button?.dataset.url) return pill?.hidden || dispatchEvent(new Event("shownew"));
  if (rows.contains(document.activeElement)) document.activeElement.blur();
  if (rows.contains(getSelection().anchorNode)) getSelection().removeAllRanges();
  feed.stays = false;
  flush();
  scroll.scrollTop = 0;
  if (!wide.matches && scroll.getBoundingClientRect().top < 0) scroll.scrollIntoView();
  draw();
}

export function start() {
  if (!button) return;
  button.addEventListener("click", toggle);
  // Taking the focus from the rows would turn Resume into Pause before the click.
  button.addEventListener("mousedown", (event) => event.preventDefault());
  if (!rows) return;
  $("button", pill).addEventListener("click", showNew);
  for (const [target, type] of [[scroll, "scroll"], [document, "scroll"], [document, "selectionchange"], [rows, "focusin"], [rows, "focusout"]]) {
    target.addEventListener(type, () => requestAnimationFrame(draw), { passive: true });
  }
  rows.addEventListener("focusout", (event) => (feed.stays ||= event.relatedTarget !== null));
  rows.addEventListener("pointerdown", (event) => {
    held = !event.button;
    draw();
  });
  for (const type of ["pointerup", "pointercancel"]) addEventListener(type, release);
  for (const part of [rows, pill]) part.addEventListener("pointermove", aim, { passive: true });
  document.addEventListener("visibilitychange", () => (document.hidden ? disconnect() : connect()));
  addEventListener("session", connect);
  addEventListener("reachable", () => {
    attempts = Math.min(attempts, 1); // the websocket has failed with the server, which is no reason to poll
    if (socket?.readyState !== WebSocket.OPEN) disconnect();
    connect();
  });
  addEventListener("beforeunload", () => (leaving = Date.now()));
  addEventListener("pagehide", disconnect);
  addEventListener("pageshow", (event) => event.persisted && connect());
  addEventListener("offline", () => {
    offline = true;
    draw();
  });
  addEventListener("online", () => {
    if (!offline) return;
    disconnect();
    connect();
  });
  setInterval(watch, 1000);
  setInterval(poll, 5000);
  setInterval(() => {
    if (feed.unsaid) announce(count(feed.unsaid, "new message"));
    feed.unsaid = 0;
  }, 10000);
  eachList(subscribe);
}

/**
 * Follows the list that is shown, from its newest row on.
 * @param {import("./listevents.js").Update} [update]
 */
function subscribe(update) {
  disconnect();
  heard = Date.now();
  if (update && !polls) attempts = 0;
  report("feed", "");
  feed.after = cursor(button.dataset.after);
  byHand = Boolean(button.dataset.url) && wasPaused();
  feed.stays = button.dataset.paused === "auto"; // of the rows that Back has restored
  draw();
  connect();
}
