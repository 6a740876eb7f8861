// @ts-check
// Keeps the notice of our tracing current, and tells the server that this page is open, which keeps that tracing on.
// A hidden page reports too while tracing is off, since another page may switch it on and close.
import { $, root } from "./dom.js";
import { morph } from "./morph.js";
import { isLost } from "./outage.js";

const visibleMs = 2000;
const hiddenMs = 50000; // a hidden tab's timers run once a minute
const timeoutMs = 30000;

const url = `${$("#tracing-notice").dataset.url}?page=${crypto.getRandomValues(new Uint32Array(2)).join("-")}`;
let dueAt = 0;
let refused = false;

async function report() {
  // Only a visible page notices the end of an outage.
  if (refused || root.dataset.ended || (isLost() && !document.hidden) || Date.now() < dueAt) return;

  dueAt = Date.now() + timeoutMs;
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) });
    refused = response.status === 401; // repeated failures would lock the user out
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const notice = page.getElementById("tracing-notice");
    if (response.ok && notice) morph($("#tracing-notice"), notice);
  } catch {
    // pulse.js tells of an outage
  }
  dueAt = document.hidden ? Date.now() + hiddenMs : 0;
}

function reportNow() {
  dueAt = 0;
  report();
}

setInterval(report, visibleMs);
document.addEventListener("visibilitychange", () => document.hidden || reportNow());
addEventListener("session", () => (refused = false));
addEventListener("pagehide", () => refused || fetch(`${url}&closed=1`, { method: "HEAD", keepalive: true }).catch(() => null));
report();
