// @ts-check
// Keeps Failures, a cause and the queues current. The websocket names the version of what they show, and a page of
// another version is fetched again.
import { eachList, fetchForList, isUpdating } from "./listevents.js";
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
const hasRowFeed = () => document.querySelector("#live[data-url]") !== null; // which renews the status itself

let url = "";
/** @type {string | undefined} */
let fetched;
/** @type {string | undefined} */
let announced;
let completes = false;
/** @type {WebSocket | null} */
let socket = null;
/** @type {Document | null} fetched, and not yet shown as it is */
let newer = null;
let waits = false;
let fetching = false;
let restUntil = 0;
let calledAt = 0;
let heardAt = Date.now();
let fetchedAt = heardAt;
let trueAt = heardAt;

function connect() {
  socket?.close();
  calledAt = Date.now();
  socket = new WebSocket(new URL(feed, location.href).href.replace(/^http/, "ws"));
  socket.onmessage = (event) => {
    heardAt = Date.now();
    announced = JSON.parse(event.data).version;
  };
}

async function fetchPage() {
  const began = Date.now();
  fetching = true;
  try {
    const options = { headers: { "Headerglass-Refresh": "1" }, signal: AbortSignal.timeout(60000) };
    const { response: answer, text } = await fetchForList(url || location.href, options);
    const page = new DOMParser().parseFromString(text, "text/html");
    const next = page.getElementById("behind");
    if (answer.status === 404 && answer.headers.has("Content-Security-Policy")) location.reload(); // not a proxy's 404: the queue is closed
    if (answer.ok && next) {
      newer = page;
      url = next.dataset.url ?? "";
      fetched = "completes" in next.dataset ? "" : next.dataset.version; // which may be too brief to be announced
      fetchedAt = began;
      heardAt = Date.now();
      update();
    }
    restUntil = Date.now() + Math.max(leastRestMs, restPerWork * (Date.now() - began));
  } catch {
    restUntil = Date.now() + pollMs;
  }
  fetching = false;
}

function update() {
  if (!newer || isUpdating()) return;
  const result = show(newer, hasRowFeed() ? "[data-current]" : "[data-current], #broker", completes);
  waits = result === "waits";
  if (waits) return;

  completes = false;
  trueAt = Math.max(trueAt, fetchedAt);
  if (result === "shown") newer = null;
}

function tick() {
  if ((document.hidden && !completes) || document.documentElement.dataset.ended) {
    note.hidden = true;
    socket?.close();
    return;
  }

  const now = Date.now();
  const open = socket?.readyState === WebSocket.OPEN;
  const lost = now - heardAt > silenceMs;
  if ((!open || lost) && now - calledAt > (socket?.readyState === WebSocket.CLOSED ? pollMs : silenceMs)) connect();

  const maxAge = open ? Number(every) || Infinity : pollMs;
  const outdated = announced !== fetched || now - fetchedAt > maxAge || (completes && !newer);
  if (outdated && !fetching && now >= restUntil) fetchPage();
  update();

  if (!outdated && !waits && !lost) trueAt = now;
  if (!hasRowFeed()) document.documentElement.toggleAttribute("data-lost", lost);
  const why = lost ? "No connection." : waits ? "Paused under the pointer." : "Updating…";
  const words = `As of ${moment(new Date(trueAt))}. ${why}`;
  note.hidden = now - trueAt < graceMs;
  if (!note.hidden && note.textContent !== words) note.textContent = words;
}

setInterval(tick, tickMs);
eachList(() => {
  ({ url = "", version: fetched } = note.dataset);
  announced = fetched;
  completes = "completes" in note.dataset;
  newer = null;
  restUntil = 0;
  fetchedAt = heardAt = trueAt = Date.now();
  tick();
});
