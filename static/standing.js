// @ts-check
// Keeps a list current whose rows stand still: a sorted one, an older page, or one that ends at a time. live.js renews
// its status and its counts, and counts the new matches. This offers them, and loads the list again when the first
// read has ended.
import { $, num, root } from "./dom.js";
import { isUpdating } from "./listevents.js";
import { perList } from "./liststate.js";
import { feed, paused } from "./live.js";
import { isLost } from "./outage.js";
import { besideMessage } from "./place.js";
import { showList } from "./update.js";

const tickMs = 250;

const live = $("#live");
const pill = $("#pill");

const list = perList(() => ({
  /** It was rendered from a part of the first read. */
  isPartial: "loading" in live.dataset,
}));

/** Another list would take away what the user is typing or choosing. */
const isInUse = () => paused() || $(".q.draft, :is(.top, .bar, #keys) input:focus, #rows :checked, details.range[open], :popover-open");

/** An empty list has no row that could move. */
const awaitsFirstRow = () => !$("#rows [data-seq], #search") && !/[?&](before|after)=/.test(location.search);

/** @param {string} href */
function show(href) {
  const url = new URL(href, location.href);
  url.search ||= "view=list"; // the bare URL may lead to Failures
  showList(url);
}

/** Shows the first page in the same order. Beside an open message, only a sorted list has the same first page. */
function showNew() {
  const first = new URL(live.dataset.page, location.href);
  if (live.dataset.layout) first.searchParams.set("layout", live.dataset.layout);

  const keepsMessage = root.dataset.view === "message" && first.searchParams.has("sort");
  show(keepsMessage ? besideMessage(first.searchParams) : first.href);
}

/** If the bar would need another line for the offer, that would push the rows down. It then lies over the headings. */
function offer() {
  const label = feed.unsure ? "Refresh the list" : `Show ${num(feed.fresh)} new`;
  const button = $("button", pill);
  if (button.textContent !== label) button.textContent = label;
  pill.hidden = !feed.fresh && !feed.unsure;
  if (pill.hidden) return;

  pill.classList.add("over");
  const height = pill.parentElement.offsetHeight;
  pill.classList.remove("over");
  pill.classList.toggle("over", pill.parentElement.offsetHeight > height);
}

function tick() {
  if (live.dataset.url || $("#q-error") || feed.stale || isUpdating()) return;

  offer();
  const isDue = list.isPartial ? feed.loading === false : feed.fresh > 0 && awaitsFirstRow();
  if (isDue && !isInUse() && !isLost()) show(location.href);
}

setInterval(tick, tickMs);
addEventListener("shownew", showNew);
