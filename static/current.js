// @ts-check
// Keeps Failures, a cause and the queues current. The websocket names the version of what they show, and a page of
// another version is fetched again.
import { eachList, fetchForList, isUpdating } from "./listevents.js";
import { perList } from "./liststate.js";
import { isLost, report } from "./outage.js";
import { show } from "./steady.js";
import { moment } from "./zone.js";

const tickMs = 500;
const leastRestMs = 2000;
const restPerWork = 20; // a tab takes at most a twentieth of a core
const pollMs = 5000; // without a websocket
const silenceMs = 15000;
const graceMs = 3000; // before the page says that it is behind

const note = /** @type {HTMLElement} */ (document.getElementById("behind"));
const { feed = "", every } = note.dataset;
const hasRowFeed = () => document.querySelector("#rows") !== null; // which renews the status itself

const state = perList(() => ({
  url: note.dataset.url ?? "",
  fetched: note.dataset.version,
  announced: note.dataset.version,
  completes: "completes" in note.dataset,
  /** @type {Document | null} fetched, and not yet shown as it is */
  newer: null,
  waits: false,
  error: "", // why the latest request was refused
  restUntil: 0,
  heardAt: Date.now(),
  fetchedAt: Date.now(),
  trueAt: Date.now(),
}));

/** @type {WebSocket | null} */
let socket = null;
let fetching = false;
let calledAt = 0;

function connect() {
  socket?.close();
  calledAt = Date.now();
  socket = new WebSocket(new URL(feed, location.href).href.replace(/^http/, "ws"));
  socket.onmessage = (event) => {
    state.heardAt = Date.now();
    state.announced = JSON.parse(event.data).version;
  };
}

async function fetchPage() {
  const began = Date.now();
  fetching = true;
  try {
    const options = { headers: { "Headerglass-Refresh": "1" }, signal: AbortSignal.timeout(60000) };
    const { response: answer, text } = await fetchForList(state.url || location.href, options);
    const page = new DOMParser().parseFromString(text, "text/html");
    const next = page.getElementById("behind");
    if (answer.status === 404 && answer.headers.has("Content-Security-Policy")) { // not a proxy's 404: the queue is closed
      history.replaceState(history.state, "", state.url || location.href); // which names the queue, and not its namesake
      location.reload();
    }
    const isOwnError = answer.headers.has("Content-Security-Policy") && answer.headers.get("Content-Type")?.startsWith("text/plain");
    state.error = answer.ok ? "" : isOwnError ? text.trim() : `The server answers with status ${answer.status}.`;
    if (answer.ok && next) {
      state.newer = page;
      state.url = next.dataset.url ?? "";
      state.fetched = "completes" in next.dataset ? "" : next.dataset.version; // which may be too brief to be announced
      state.fetchedAt = began;
      state.heardAt = Date.now();
      update();
    }
    state.restUntil = Date.now() + Math.max(leastRestMs, restPerWork * (Date.now() - began));
  } catch {
    state.restUntil = Date.now() + pollMs;
  }
  fetching = false;
}

function update() {
  if (!state.newer || isUpdating()) return;
  const result = show(state.newer, hasRowFeed() ? "[data-current]" : "[data-current], #broker", state.completes);
  state.waits = result === "waits";
  if (state.waits) return;

  state.completes = false;
  state.trueAt = Math.max(state.trueAt, state.fetchedAt);
  if (result === "shown") state.newer = null;
}

function tick() {
  if ((document.hidden && !state.completes) || document.documentElement.dataset.ended) {
    note.hidden = true;
    socket?.close();
    return;
  }

  const now = Date.now();
  const open = socket?.readyState === WebSocket.OPEN;
  const lost = now - state.heardAt > silenceMs;
  if ((!open || lost) && now - calledAt > (socket?.readyState === WebSocket.CLOSED ? pollMs : silenceMs)) connect();

  const maxAge = open ? Number(every) || Infinity : pollMs;
  const outdated = state.announced !== state.fetched || now - state.fetchedAt > maxAge || (state.completes && !state.newer);
  if (outdated && !fetching && now >= state.restUntil) fetchPage();
  update();

  if (!outdated && !state.waits && !lost) state.trueAt = now;
  if (!hasRowFeed()) report("feed", lost ? `No updates since ${moment(new Date(state.trueAt))}.` : "");
  const why = state.waits ? "Paused under the pointer." : state.error || "Updating…";
  const words = `As of ${moment(new Date(state.trueAt))}. ${why}`;
  note.hidden = now - state.trueAt < graceMs || isLost();
  if (!note.hidden && note.textContent !== words) note.textContent = words;
}

setInterval(tick, tickMs);
addEventListener("reachable", () => (calledAt = state.restUntil = 0));
eachList(tick);
