// Tells the explorer that a page is still open, so that its queues are neither stopped nor closed for others.
// The live feed cannot do that: it rests in a hidden tab, and many pages have none.
import { root } from "./dom.js";

const interval = 50000; // a hidden tab's timers run once a minute
const pageId = crypto.getRandomValues(new Uint32Array(2)).join("-");
let refused = false;

/** @param {boolean} closed whether the page is closing, from which its queues' time counts */
async function beat(closed) {
  if (refused || !root.dataset.heartbeat || root.dataset.ended) return;

  const url = `${root.dataset.heartbeat}?page=${pageId}${closed ? "&closed=1" : ""}`;
  const response = await fetch(url, { method: "HEAD", keepalive: true }).catch(() => null);
  refused = response?.status === 401; // repeated failures would lock the user out
}

setInterval(() => beat(false), interval);
document.addEventListener("visibilitychange", () => document.hidden || beat(false)); // a closing page is hidden too
addEventListener("pagehide", () => beat(true));
beat(false);
