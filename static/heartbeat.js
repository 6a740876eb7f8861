// Tells the explorer that a page is still open, so that its queues are neither stopped nor closed for others.
// The live feed cannot do that: it rests in a hidden tab, and many pages have none.
import { root } from "./dom.js";

const interval = 50000; // a hidden tab's timers run once a minute
let refused = false;

async function beat() {
  if (refused || !root.dataset.heartbeat || root.dataset.ended) return;

  const response = await fetch(root.dataset.heartbeat, { method: "HEAD", keepalive: true }).catch(() => null);
  refused = response?.status === 401; // repeated failures would lock the user out
}

setInterval(beat, interval);
document.addEventListener("visibilitychange", beat); // also when the page closes, from which its queues' time counts
beat();
