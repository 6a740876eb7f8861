// @ts-check
// Loads a list again after the server has restarted, since its numbers then mean other messages. The next page says
// why, and has what the user was typing. While the open message cannot be found, the page stays as it is.
import { $, $$, root } from "./dom.js";
import { eachList, fetchForList, isUpdating } from "./listevents.js";
import { drafts, noteTyping, perList } from "./liststate.js";
import { feed } from "./live.js";
import { isUnreachable, report, tellNews, troubleOf } from "./outage.js";
import { noteRestart } from "./place.js";
import { moment } from "./zone.js";

const tickMs = 250;
const typingMs = 1500; // keys that are pressed during a load are lost
const draftsKey = "headerglass-drafts";

const live = $("#live");

const page = perList(() => ({
  typedAt: 0,
  /** The URL of the open message, once the new run has not found it. */
  gone: "",
}));

/** @typedef {{id: string, name: string, value: string, caret: number | null}} Draft */

/**
 * Reads a note of the previous page, once.
 * @param {string} key
 */
function takeNote(key) {
  const note = sessionStorage.getItem(key);
  sessionStorage.removeItem(key);
  return note;
}

/** Says why the page must not be loaded yet, or returns "". */
async function obstacle() {
  const hasMessage = Boolean($("#inspector article"));

  // A message or the place of an older page would not be found yet.
  if (feed.loading && (hasMessage || !live.dataset.url)) {
    page.gone = "";
    return "headerglass has restarted, and is reading the messages again.";
  }
  if (!hasMessage) return "";

  const message = location.origin + location.pathname + location.search;
  if (page.gone !== message) {
    const { response } = await fetchForList(message, { headers: { Accept: "text/html", "Headerglass-Part": "true" } });
    if (response.status !== 410) return troubleOf(response);
    page.gone = message;
  }
  return "headerglass has restarted, and does not have the open message. Close it to update the list.";
}

/** Ties the page's URL to its queue, since the new run may give that name to another. */
function placedURL() {
  const url = new URL(location.href);
  if (live.dataset.place && !url.searchParams.has("place")) url.search += (url.search ? "&" : "") + live.dataset.place.slice(1);
  return url;
}

const isWaiting = () => isUpdating() || isUnreachable() || Date.now() - page.typedAt < typingMs;

async function follow() {
  if (feed.stale && feed.loading !== undefined && !isWaiting()) {
    const why = await obstacle().catch(() => "headerglass has restarted.");
    report("restart", why);
    if (!why && !isWaiting()) {
      noteRestart();
      history.replaceState(history.state, "", placedURL());
      location.reload();
      return;
    }
  }
  setTimeout(follow, tickMs);
}

function saveDrafts() {
  if (!sessionStorage.getItem("headerglass-restarted")) return;

  const saved = drafts().map((field) => {
    const caret = field === document.activeElement && field instanceof HTMLInputElement ? field.selectionStart : null;
    return { id: field.id, name: field.name, value: field.value, caret };
  });
  sessionStorage.setItem(draftsKey, JSON.stringify(saved));
}

/** @param {Draft} draft */
function restoreDraft({ id, name, value, caret }) {
  const field = $$(":is(.top, .bar, .find) :is(input:not([type=hidden]), select)").find((one) => one.id === id && one.name === name);
  if (!field || drafts().includes(field) || (field.value === value && caret === null)) return;

  field.value = value;
  noteTyping(field);
  if (id === "q") field.form.classList.add("draft");
  field.closest("details")?.setAttribute("open", "");
  if (caret === null) return;

  field.focus();
  field.setSelectionRange(caret, caret);
}

/** Says why this list is not the one that the user had. */
function explain() {
  const before = takeNote("headerglass-restarted");
  const [started] = live.dataset.run.split("~");
  const news = [
    before && !before.startsWith(started) && `headerglass restarted at ${moment(new Date(started))}`,
    takeNote("headerglass-gone") && "The message is no longer stored.",
  ];
  report("restart", "");
  tellNews(news.filter(Boolean).join(". "));
}

JSON.parse(takeNote(draftsKey) ?? "[]").forEach(restoreDraft);
eachList(explain);
addEventListener("input", () => (page.typedAt = Date.now()));
addEventListener("pagehide", saveDrafts);
if (root.dataset.view !== "full") follow();
