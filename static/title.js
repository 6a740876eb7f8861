// @ts-check
// Counts in the tab's title what is new: the filter's matches while the tab is hidden, and else those of the user's
// own watches. The live feed rests in a hidden tab, so this has a feed of its own, without rows.
import { $, num, root } from "./dom.js";
import { feed } from "./live.js";

const retryMs = 5000;

/** The two counts as the title has them. "" is none. */
const news = { matches: "", watches: "" };

function draw() {
  const count = news.matches || news.watches;
  const title = document.title.replace(/\(\d[\d,]*\+?\) /, "");
  document.title = count ? `(${count}) ${title}` : title;
}

/** @param {number} matches */
export function showWatches(matches) {
  news.watches = matches ? num(matches) : "";
  draw();
}

/**
 * Counts the matches that come after the page's rows, until the tab is shown again.
 * @param {URL} url of the list's feed
 */
function countMatches(url) {
  url.searchParams.set("format", "count");
  url.searchParams.set("after", String(feed.after));
  url.searchParams.set("run", $("#live").dataset.run);

  let matches = 0;
  let unchecked = false; // some messages came too fast to be looked at
  let ended = false;
  /** @type {WebSocket | undefined} */
  let socket;

  function end() {
    ended = true;
    socket?.close();
  }

  /** @param {{t: string, to?: number | string, skipped?: number}} message */
  function receive(message) {
    if (message.t === "reset") end(); // headerglass has restarted
    if (ended || message.to === undefined) return;

    url.searchParams.set("after", String(message.to));
    matches += message.skipped ?? 0;
    unchecked ||= message.t === "gap";
    news.matches = matches ? num(matches) + (unchecked ? "+" : "") : "";
    draw();
  }

  function connect() {
    if (ended || root.dataset.ended) return;

    socket = new WebSocket(url.href.replace(/^http/, "ws"));
    socket.onclose = () => setTimeout(poll, retryMs);
    socket.onmessage = (event) => {
      const message = JSON.parse(event.data);
      receive(message);
      if (message.t === "rows" && !ended) socket?.send(JSON.stringify({ ack: message.ack || message.to }));
    };
  }

  // A proxy may refuse websockets.
  async function poll() {
    if (ended) return;

    const answer = await fetch(url.href.replace("/live?", "/poll?")).catch(() => null);
    if (answer && answer.status >= 400 && answer.status < 500) return; // repeating a refused login would lock the user out
    if (answer?.ok) (await answer.json().catch(() => [])).forEach(receive);
    connect();
  }

  function clear() {
    end();
    news.matches = "";
    draw();
  }

  document.addEventListener("visibilitychange", clear, { once: true });
  addEventListener("pagehide", end, { once: true });
  connect();
}

function countIfHidden() {
  const { url, counts } = $("#live")?.dataset ?? {};
  if (document.hidden && $("#rows") && (url || counts) && !feed.stale) countMatches(new URL(url || counts, location.href));
}

// A page that is being left is hidden too, and must not connect again.
document.addEventListener("visibilitychange", () => setTimeout(countIfHidden));
countIfHidden();
