// @ts-check
// Keeps the reader's place from one list or page to the next: the pause, the tab of the message, and the rows.
//
// The URL of a live list means "the newest messages", so loading it again on Back would show other rows. A list that
// stands still is therefore saved when it is left. The feed then counts the new messages from the saved cursor.
import { $, $$, root } from "./dom.js";
import { perList } from "./liststate.js";
import { scrolledIn } from "./message-sections.js";

/**
 * @typedef {object} Place
 * @property {string} list the time zone and the URL of the list, with its cursor
 * @property {string} source
 * @property {string} html the table and its pager
 * @property {DOMStringMap} feed
 * @property {number[]} scrolled how far the list and the window are scrolled
 * @property {string} [seq] the message that was open or in focus
 * @property {number} top where the row of the open message was in the window
 */

/**
 * @typedef {object} Saved
 * @property {string} [paused] the source that was paused with the button
 * @property {string} [tab] the query string of the message that was open last
 * @property {{paths?: string[], top: number}} [reading] that message and its neighbours, and how far it was scrolled in its section
 * @property {Record<string, string>} [sections] the links of the last page that showed a queue, by their ids
 * @property {Place[]} [places] the latest first
 * @property {"still" | "running" | "full"} [left] what the previous page was: a list, or a message without one
 */

const storageKey = "headerglass-place";
const maxPlaces = 5;
const tabParameters = ["tab", "lang"];
const sidebarParameters = ["facet", "find", "among", "contain", "top", "bodyfields"];

const live = $("#live");
const scroll = $("#scroll");

/** Sequence numbers mean something else in another source, and after a restart. */
const source = `${live?.dataset.run} ${live?.dataset.page?.split("?")[0]}`;

/** Saved rows have their times in this zone. */
const zone = root.dataset.zone;

/** @returns {Saved} */
function saved() {
  try {
    return JSON.parse(sessionStorage.getItem(storageKey) || "{}");
  } catch {
    return {};
  }
}

/** @param {Saved} change */
function save(change) {
  try {
    sessionStorage.setItem(storageKey, JSON.stringify({ ...saved(), ...change }));
  } catch {
    // Without storage, each page starts at the newest message.
  }
}

export const wasPaused = () => saved().paused === source;

/** @param {boolean} paused */
export const keepPause = (paused) => save({ paused: paused ? source : "" });

export const keepTab = () => save({ tab: location.search });

/**
 * Replaces some parameters of a URL with those of a query string.
 * @param {string | undefined} href
 * @param {string[]} names
 * @param {string} [query]
 */
function withParameters(href, names, query) {
  const url = new URL(href || "", location.href);
  for (const name of names) {
    url.searchParams.delete(name);
    for (const value of new URLSearchParams(query).getAll(name)) if (value) url.searchParams.append(name, value);
  }
  return url.href;
}

/**
 * Only an open message passes on its tab. Scrolling changes the tab, so a lasting one would hide all later headers.
 * @param {string} href of a message, which is to open in the order that was shown last
 */
export function withTab(href) {
  const ordered = withParameters(href, ["order"], /[?&]order=/.test(location.search) ? location.search : saved().tab);
  const open = root.dataset.view === "list" ? "" : location.search;
  return withParameters(withParameters(ordered, tabParameters, open), ["dialect"], location.search);
}

/**
 * Returns the URL of the open message beside another list.
 * @param {string | URLSearchParams} query of that list
 */
export const besideMessage = (query) => withParameters(withTab(`?${query}`), ["all", "f", "seen"], location.search);

/** How far the previous page's message was scrolled, if this page shows it or its neighbour on the same tab. */
export function scrolledBefore() {
  const { reading, tab } = saved();
  const sameTab = new URLSearchParams(tab).get("tab") === new URLSearchParams(location.search).get("tab");
  return reading?.paths?.includes(location.pathname) && sameTab ? reading.top : 0;
}

export const lastSections = () => saved().sections || {};

/** What the server needs to know of this list, so that its answer fits the rows. */
export const listHeaders = () => ({
  "Headerglass-Run": live?.dataset.run || "",
  "Headerglass-Clock": new URL(live?.dataset.page || "", location.href).searchParams.get("time") || "received",
});

/** Tells the next page that the numbers on this one have lost their meaning. */
export const noteRestart = () => sessionStorage.setItem("headerglass-restarted", live?.dataset.run || "");

/** @param {string | undefined} href */
const withSidebar = (href) => withParameters(href, sidebarParameters, location.search);

/**
 * The query string that the list came with, its name in the history, and how far the window is scrolled in it. Back and
 * Forward change the location, and scroll the window for the other list, before this one is left.
 */
const shown = perList(() => ({ query: location.search, name: history.state?.list, top: scrollY }));

function noteScroll() {
  shown.name ??= history.state?.list;
  if ((history.state?.list ?? shown.name) === shown.name) shown.top = scrollY;
}

const listKey = () => zone + withParameters(withParameters(live?.dataset.page, sidebarParameters), ["before", "after"], shown.query);

/** @param {string} selector */
const seqOf = (selector) => $(selector)?.getAttribute("data-seq") || undefined;

const rowTop = () => $("#rows .sel")?.getBoundingClientRect().top || 0;

/**
 * Leaves out what resizing a column adds, because the content security policy refuses style attributes.
 * @param {Element} list
 */
function markupOf(list) {
  const copy = /** @type {Element} */ (list.cloneNode(true));
  for (const edge of copy.querySelectorAll(".edge")) edge.remove();
  for (const styled of copy.querySelectorAll("[style]")) styled.removeAttribute("style");
  return copy.innerHTML;
}

function savePlace() {
  if (root.hidden) return; // prefs.js is replacing this page

  const sections = $$("#sections[data-shown] a:not(#queues)");
  if (sections.length) save({ sections: Object.fromEntries(sections.map((link) => [link.id, link.getAttribute("href") || ""])) });
  const paths = [location, ...$$("#inspector .title a[rel]")].map((link) => link.pathname);
  save({ reading: { paths, top: scrolledIn() } });
  if (!live || !scroll) return save({ left: live ? "full" : undefined });

  const list = listKey();
  const places = (saved().places || []).filter((place) => place.list !== list);
  const still = live.dataset.paused || !live.dataset.url;
  if (still) {
    places.unshift({
      list,
      source,
      // Any other list is the same when it is loaded again, or has a search to finish.
      html: live.dataset.url && !$("#search") ? markupOf(scroll) : "",
      feed: { ...live.dataset },
      scrolled: [scroll.scrollTop, shown.top],
      seq: seqOf("#rows tr:is(.sel, :focus-within)"),
      top: rowTop(),
    });
  }
  save({ places: places.slice(0, maxPlaces), left: still ? "still" : "running" });
}

/** @param {Place} place */
function restoreRows(place) {
  const rows = $("#rows");
  if (!live || !scroll || !rows || !place.html) return;

  // The other modules hold on to the element of the rows.
  scroll.innerHTML = place.html;
  const restored = $("#rows");
  rows.replaceChildren(...(restored?.children || []));
  restored?.replaceWith(rows);
  scroll.classList.toggle("bare", !rows.children.length);
  for (const row of rows.children) row.classList.remove("new");
  for (const link of $$("a", scroll)) link.href = withSidebar(link.href);

  delete live.dataset.latest;
  Object.assign(live.dataset, place.feed, { url: withSidebar(place.feed.url), page: live.dataset.page });
}

/**
 * Returns to the saved rows after Back, or to the same message in a list with another filter.
 * @param {import("./listevents.js").Update} [update]
 */
export function restorePlace(update) {
  if ($("#q-error")) return; // its links lack the invalid filter, so it would pass for the unfiltered list

  const { left, places = [] } = saved();
  const same = places.find((place) => place.source === source && place.list === listKey());
  const open = seqOf("#inspector article");
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const onlySidebarChanged = left === "still" && same === places[0] && same?.feed.page !== live?.dataset.page;
  const returns = (update?.returns ?? navigation?.type === "back_forward") ||
    (open ? same?.html.includes(`data-seq="${open}"`) : left === "full" || onlySidebarChanged);

  if (same && returns) {
    restoreRows(same);
    scroll?.scrollTo(0, same.scrolled[0]);
    scrollTo(0, same.scrolled[1]);
  }

  const filterChanged = left === "still" && same !== places[0] && places[0].source === source;
  const seq = returns ? same?.seq : filterChanged && places[0].seq;
  if (!returns && seq === open) scroll?.scrollBy(0, rowTop() - places[0].top);

  const link = !open && document.activeElement === document.body && $(`#rows [data-seq="${seq}"] a`);
  if (link instanceof HTMLElement) link.focus({ preventScroll: returns });
}

addEventListener("scroll", noteScroll);
addEventListener("listrequest", noteScroll); // the event of the last scroll may be still to come
addEventListener("pagehide", noteScroll);
addEventListener("pagehide", savePlace);
addEventListener("beforelist", savePlace);
