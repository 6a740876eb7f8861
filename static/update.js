// @ts-check
// Changes the page without loading it: this fetches a list or a message and keeps the history, and swap.js shows them.
//
// Only the latest request for a list counts, and it carries every change since the list that is shown. In an outage it
// stays on its way until the server answers.
import { combine } from "./combine.js";
import { $, $$, root } from "./dom.js";
import { noteRequest } from "./liststate.js";
import { awaitAnswer, fetchUntilAnswered, isLost, leave, report, troubleOf, unreachable } from "./outage.js";
import { listHeaders, noteRestart } from "./place.js";
import { hasSameShape, swap } from "./swap.js";

/** Export and the actions take the messages of the list that is shown, which the user has just turned away from. */
const takers = ".files, #choice .takes, :is(.bar, #cause, #inspector) :is([href*='/actions'], [action*='/actions']):not(#choice)";

/** @type {URL | null} the list that is on its way */
let wanted = null;
/** @type {string[][]} the parameters of the sidebar's clicks that it has */
let clicks = [];
let request = new AbortController();
let isLoading = false;

/** Each entry of the history names its list, since opening a message adds entries too. */
const newListName = () => String(Math.random());
let listName = history.state?.list ?? newListName();
const entry = () => ({ list: listName });
const nameEntry = () => history.state?.list || history.replaceState(entry(), "");
/** What the page shows. Back and Forward change the location first. */
let shownURL = new URL(location.href);

/** Whether Back or Forward has led to an entry of a list other than the one that is shown. */
const isAtOtherList = () => (history.state?.list ?? listName) !== listName;

/** @param {string} url */
export function pushURL(url) {
  nameEntry();
  history.pushState(entry(), "", url);
  shownURL = new URL(location.href);
  dispatchEvent(new Event("urlchange"));
}

/** @param {string | URL} url */
export function replaceURL(url) {
  history.replaceState(history.state, "", url);
  shownURL = new URL(location.href);
}

/** @param {string} name @param {unknown} [detail] */
const send = (name, detail) => dispatchEvent(new CustomEvent(name, { detail, cancelable: true }));

/** @param {boolean} isBusy */
function setBusy(isBusy) {
  root.toggleAttribute("data-updating", isBusy);
  $("#list")?.setAttribute("aria-busy", String(isBusy && !isLost())); // the list must stay readable for a long wait
  for (const control of $$(takers)) control.inert = isBusy;
}

function finish() {
  request.abort();
  wanted = null;
  clicks = [];
  isLoading = false;
  setBusy(false);
  report("list", "");
}

function cancel() {
  if (!wanted) return;

  finish();
  send("listcancel");
}

/** @param {URL} url */
const isHere = (url) => url.pathname + url.search === location.pathname + location.search;

/** @param {URL} url */
function load(url) {
  isLoading = true;
  noteRestart(); // the next page says nothing if its run is the same
  if (isHere(url)) location.reload(); // assign would only scroll to a fragment
  else location.assign(url);
}

/**
 * Gives a list that has arrived its entry in the history.
 * @param {URL} url
 * @param {boolean} returns
 */
function enter(url, returns) {
  listName = returns ? history.state.list : newListName();
  history[returns || isHere(url) ? "replaceState" : "pushState"](entry(), "", url.pathname + url.search + url.hash);
  shownURL = url;
}

/** @type {Promise<unknown>} A click needs both its ends on one element, so no list is shown while a button is down. */
let released = Promise.resolve();

function awaitRelease() {
  const longestPressMs = 2000; // a native menu swallows the release
  const pressed = new AbortController();
  released = new Promise((resolve) => {
    const afterClick = () => setTimeout(resolve);
    for (const type of ["pointerup", "pointercancel"]) addEventListener(type, afterClick, { capture: true, signal: pressed.signal });
    setTimeout(resolve, longestPressMs);
  }).then(() => pressed.abort());
}

/**
 * Fetches a list as a load would show it, with the columns that this browser remembers.
 * @param {URL} url
 * @param {boolean} returns
 * @param {AbortSignal} signal
 * @returns {Promise<{page?: Document, url: URL, isGone?: boolean, badTime?: string | null}>} without a page if only a
 *   load can show the answer. If the URL's message is gone, the answer is its list alone.
 */
async function fetchPage(url, returns, signal) {
  // The page's own URL may have a login, which fetch refuses.
  const answer = await fetchUntilAnswered(location.origin + url.pathname + url.search, signal);
  const headers = answer?.response.headers;
  const alone = headers?.get("Headerglass-List");
  const wantsUnread = headers?.has("Headerglass-Unread") && url.pathname !== shownURL.pathname; // its page offers to read it
  if (alone && !wantsUnread) return { ...(await fetchPage(new URL(alone, url), returns, signal)), isGone: true };
  if (!answer?.response.ok) return { url, badTime: headers?.get("Headerglass-Bad-Time") };

  const page = new DOMParser().parseFromString(answer.text, "text/html");
  const check = { url: new URL(url.hash, answer.response.url), queue: page.documentElement.dataset.queue, returns };
  const { href } = check.url;
  if (!hasSameShape(page) || !send("listcheck", check)) return { url };

  return check.url.href === href ? { page, url: check.url } : fetchPage(check.url, returns, signal);
}

/**
 * @param {URL} url
 * @param {Element | undefined} control
 * @param {boolean} returns by Back or Forward, which has set the URL already
 */
async function fetchList(url, control, returns) {
  request.abort();
  request = new AbortController();
  const { signal } = request;
  wanted = url;
  setBusy(true);
  noteRequest(control);
  send("listrequest", control);

  let list;
  try {
    list = await fetchPage(url, returns, signal);
    await released;
    signal.throwIfAborted();
    if (list.badTime && control?.id === "filter" && !send("badtime", list.badTime)) return cancel();
    if (list.isGone) sessionStorage.setItem("headerglass-gone", "1"); // for restart.js
    if (!list.page) return load(list.url);

    enter(list.url, returns); // Safari throws if that happens too often
  } catch {
    return signal.aborted || load(url);
  }

  finish();
  send("beforelist", list.page);
  swap(list.page);
  send("list", { returns });
}

/**
 * Shows the list of a URL that was made for the list that is shown. Changes that are still on their way are kept.
 * @param {string | URL} href
 * @param {Element} [control] the link or the form that was used
 */
export function showList(href, control) {
  const url = new URL(href, location.href);
  if (!$("#rows") || $("#q-error")) return leave(() => location.assign(url)); // the links of an invalid filter's page lack it

  const replacesFilter = wanted && combine(url, wanted);
  if (replacesFilter && !control?.closest("#keys, #inspector")) clicks = [];
  if (replacesFilter) for (const [name, value] of clicks) url.searchParams.append(name, value);
  fetchList(url, control, false);
}

/**
 * Applies a click in the sidebar to the filter, after those that are on their way.
 * @param {string[][]} parameters of the click
 * @param {string} alone the URL for this click if it is the only one
 * @param {Element} control
 */
export function showClick(parameters, alone, control) {
  clicks.push(...parameters);
  if (!wanted) return showList(alone, control);

  const url = new URL(wanted);
  url.hash = "";
  for (const [name, value] of parameters) url.searchParams.append(name, value);
  fetchList(url, control, false);
}

/**
 * Asks the server for a part of the page.
 * @param {string | URL} href
 * @param {AbortSignal} [signal]
 */
export function fetchPart(href, signal) {
  const { pathname, search } = new URL(href, location.href);
  const headers = { Accept: "text/html", "Headerglass-Part": "true", ...listHeaders() };
  return fetch(location.origin + pathname + search, { headers, signal });
}

/**
 * Fetches the content of the inspector, and gives up if no answer comes.
 * @param {string} href
 * @param {AbortSignal} signal
 * @returns {Promise<{response: Response, text: string} | {trouble: string} | null>} null if a page is loaded instead
 */
export async function fetchMessage(href, signal) {
  const attempt = new AbortController();
  signal.addEventListener("abort", () => attempt.abort());
  const stopWaiting = awaitAnswer("message", () => attempt.abort());

  try {
    const response = await fetchPart(href, attempt.signal);
    const text = await response.text();
    signal.throwIfAborted();
    if (loadsInstead(response)) return null;

    // A proxy answers in place of an explorer that is down.
    const trouble = troubleOf(response);
    return trouble && !text.includes('id="close"') ? { trouble } : { response, text };
  } catch {
    return { trouble: unreachable };
  } finally {
    stopWaiting();
    report("message", "");
  }
}

/**
 * Loads a page if the login has expired, or if the numbers of the rows have lost their meaning.
 * @param {Response} response
 */
function loadsInstead({ status, headers }) {
  const current = headers.get("Headerglass-Load");
  if (!current && status !== 401) return false;

  const url = new URL(current ?? "", location.href);
  if (current) fetchList(url, undefined, false); // which loads the list alone if the message is gone
  else load(url);
  return true;
}

/** Shows the entry of the history that Back or Forward has led to. Loading it would bring newer rows. */
function showEntry() {
  nameEntry(); // a link to a fragment adds an entry without a state
  if (isAtOtherList()) {
    clicks = [];
    return fetchList(new URL(location.href), undefined, true);
  }

  cancel();
  if (isHere(shownURL)) return;

  shownURL = new URL(location.href);
  send("return");
}

if (!$("#rows")) {
  addEventListener("popstate", () => history.state?.list && !isHere(shownURL) && location.reload());
} else {
  nameEntry();
  addEventListener("popstate", showEntry);

  addEventListener("outage", () => wanted && setBusy(true));
  addEventListener("pointerdown", (event) => event.button || awaitRelease(), { capture: true });
  // Enter in a row's checkbox submits this form, although its buttons are inert.
  $("#choice")?.addEventListener("submit", (/** @type {Event} */ event) => wanted && event.preventDefault());

  // Firefox fails a request when another page begins to load, and the fallback must not overrule that page.
  addEventListener("beforeunload", () => (isLoading ? request.abort() : cancel()));
  addEventListener("pageshow", (event) => event.persisted && isLoading && cancel());
}
