// Tells the explorer that a source's page is still open, so that opening other queues does not close the source.
// The live feed cannot do that: it rests in a hidden tab, and many pages have none.
import { root } from "./dom.js";

const interval = 50000;
const [source] = location.pathname.match(/^.*?\/s\/[^/]+\//) || [];

const timer = setInterval(async () => {
  if (!source || root.dataset.ended) return;

  const response = await fetch(`${source}api/keys`, { method: "HEAD" }).catch(() => null);
  if (response?.status === 401) clearInterval(timer); // repeated failures would lock the user out
}, interval);
