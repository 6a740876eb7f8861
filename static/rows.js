// The list: opening messages beside it, moving through it, and its width.
import { isKeyClick, isPlainClick as plain, urlOfForm } from "./clicks.js";
import { $, $$, announce, on, remember, root } from "./dom.js";
import { inspect, isInspected } from "./inspect.js";
import { eachList, isUpdating } from "./listevents.js";
import { perList } from "./liststate.js";
import { currentSection, markTab, onCurrentTab, scrolledIn, scrollToSection, showsSections, tabAtTop } from "./message-sections.js";
import { isLost, leave, report } from "./outage.js";
import { besideMessage, keepTab, restorePlace, scrolledBefore, withTab } from "./place.js";
import { swapMessage } from "./swap.js";
import { fetchMessage, pushURL, replaceURL, showList } from "./update.js";

const rows = $("#rows");
const pane = $("#inspector");
const beside = matchMedia("(min-width: 900px)"); // the list and the message stand side by side

/** Makes one row's link the only one that Tab stops at. */
export function rove(link) {
  if (!rows) return;
  for (const other of $$("a[tabindex='0']", rows)) other.tabIndex = -1;
  const at = link || $("tr.sel a", rows) || $("a", rows);
  if (at) at.tabIndex = 0;
}

/** Prepares rows that came with the page or after it. */
export function adopt(added) {
  for (const row of added) {
    const link = row.dataset.seq && $("a", row);
    if (!link) continue;
    link.tabIndex = -1;
    if (row.dataset.seq === shownSeq() && !pane.ariaBusy) select(row.dataset.seq); // it was opened before its row came
  }
}

export function current() {
  return document.activeElement?.closest?.("#rows tr") || $("tr.sel", rows || document);
}

const keyRepeatMs = 120;

let loading = null; // aborts the one request whose answer may still replace the inspector
let opening = 0; // a timer, so that holding a key down opens only the message where it stops
let stepsAhead = 0; // steps beyond the rows, which wait for the links of the message that is loading
const hidden = perList(() => ({ listScroll: 0 })); // of the window, while a message hides the list or its cause
let readingTop = 0; // how far the reader has scrolled within a section, which a shorter message does not change
let placedTop = 0; // how far the message that is shown could follow

const messagePath = /m\/\d+$/;
const shownSeq = () => $("article", pane)?.dataset.seq;
/** The links of such a page lack the filter, so the box and its error must go with them. */
const hasInvalidFilter = () => Boolean($("#q-error"));
const focusedArrow = () => document.activeElement.closest("#inspector nav a")?.rel;

/** Opens a message beside the list, or on its own page. */
function go(url) {
  if (root.dataset.view === "full") leave(() => location.assign(url));
  else showMessage(url);
}

/** Replaces what the inspector shows. Only the latest request counts. After Back, the URL is set already. */
async function showMessage(url, returns = false) {
  cancelRequest();
  if (hasInvalidFilter() || isUpdating()) { // the message comes with the list that is on its way
    showList(url);
    if (isLost()) markShown();
    return;
  }

  loading = new AbortController();
  const { signal } = loading;
  const answer = await fetchMessage(url, signal);
  if (signal.aborted) return;

  loading = null;
  if (!answer) return;

  if (pane.scrollTop !== placedTop) readingTop = scrolledIn();
  if (answer.trouble) return askWithList(url, answer.trouble);

  if (isEvicted(url, answer.response)) keepLastCopy();
  else showAnswer(answer, new URL(url, location).hash, returns);
  stepBeyondRows(0);
}

function showAnswer({ response, text }, hash, returns) {
  // After Back, the message of an earlier run may have another number.
  const { pathname, search } = new URL(response.url);
  if (!returns) pushURL(pathname + search + hash);
  else if (response.redirected) replaceURL(pathname + search);

  const arrow = focusedArrow();
  swapMessage(text);
  arrived();
  if (hash) document.getElementById(hash.slice(1))?.scrollIntoView();
  if (arrow) $(`a[rel="${arrow}"]`, pane)?.focus({ preventScroll: true });
}

function cancelRequest() {
  loading?.abort();
  loading = null;
}

export function open(row) {
  const link = row && $("a", row);
  if (!link) return;
  cancelOpening();
  select(row.dataset.seq);
  link.focus({ preventScroll: true });
  go(withTab(link.href));
}

function cancelOpening() {
  clearTimeout(opening);
  opening = 0;
  stepsAhead = 0;
  cancelRequest();
}

function select(seq) {
  if (!rows) return;
  pane.ariaBusy = seq && seq !== shownSeq() ? "true" : null; // a slow answer must not leave another message beside the row
  for (const row of $$("tr.sel", rows)) {
    row.classList.remove("sel");
    $("a", row)?.removeAttribute("aria-current");
  }
  const row = seq && $(`tr[data-seq="${CSS.escape(seq)}"]`, rows);
  if (row) {
    row.classList.add("sel");
    $("a", row)?.setAttribute("aria-current", "true");
    rove($("a", row));
  }
}

/** Opens the neighbour that the server names, where the list has no row for it. */
function stepBeyondRows(by) {
  stepsAhead += by;
  if (loading || opening || !stepsAhead) return;

  const link = $(`#inspector a[rel=${stepsAhead > 0 ? "next" : "prev"}]`);
  const turnsPage = stepsAhead > 0 && $("#rows tr.sel:last-child");
  stepsAhead = link ? stepsAhead - Math.sign(stepsAhead) : 0;
  if (!link) return;

  const url = new URL(withTab(link.href));
  if (turnsPage) {
    for (const name of ["before", "after"]) url.searchParams.delete(name);
    showList(url);
    return;
  }
  select("");
  url.hash = ""; // the reader's place in the section is kept
  go(url.href);
}

export function step(by) {
  if (!rows) {
    if (by === 1 || by === -1) $(`#inspector [rel=${by > 0 ? "next" : "prev"}]`)?.click();
    return;
  }

  const reading = root.dataset.view !== "list";
  const all = $$("#rows tr[data-seq]");
  const at = all.indexOf(reading ? $("#rows tr.sel") : current());
  const row = by === "first" ? all[0] : by === "last" ? all.at(-1) : all[at < 0 ? 0 : at + by];

  if (typeof by === "number" && $("#inspector article")) {
    const skips = all[at]?.[by > 0 ? "nextElementSibling" : "previousElementSibling"]?.matches(".gap:has(a)");
    const byArrival = !/[?&](sort|steps)=/.test(location.search);
    if (at < 0 || stepsAhead || skips || (!row && byArrival)) return stepBeyondRows(by);
  }

  const link = row && $("a", row);
  if (!link) return;
  rove(link);
  if (!focusedArrow()) link.focus({ preventScroll: true }); // Enter repeats an arrow
  row.scrollIntoView({ block: "nearest" });
  if (!reading) return;

  cancelOpening();
  select(row.dataset.seq);
  opening = setTimeout(() => {
    opening = 0;
    go(withTab(link.href));
  }, keyRepeatMs);
}

/** Shows the list alone again. */
export function back() {
  const close = $("#close, .alone .turn a") || $("#messages");
  if (root.dataset.view === "list" || !close) return;
  if (close.dataset.form) return close.click(); // see posting.js
  if (!rows || hasInvalidFilter() || isUpdating()) {
    showList(close.href);
    if (!rows || hasInvalidFilter() || !isLost()) return; // in an outage, a narrow window must get its list back
  }
  pushURL(close.href);
  closeMessage();
}

function closeMessage() {
  cancelOpening();
  const seq = $("article", pane)?.dataset.seq;
  pane.replaceChildren();
  pane.dataset.seq = "";
  readingTop = placedTop = 0;
  root.dataset.view = "list";
  document.title = document.title.replace(/#\d+ · /, "");
  select("");
  scrollTo(0, hidden.listScroll);
  document.activeElement.blur(); // after Back, the browser resets a focus that has not changed
  ($(`tr[data-seq="${seq}"] a`, rows) || $("a[tabindex='0']", rows))?.focus();
}

function showInspector() {
  if (root.dataset.view !== "list") return;
  hidden.listScroll = scrollY;
  root.dataset.view = "message";
}

function scrollMessage() {
  scrollToSection(readingTop);
  placedTop = pane.scrollTop;
}

/** Makes a section the message's tab. A click adds an entry to the history, and scrolling does not. */
function enterSection(name, isClick) {
  if (name === $("article", pane)?.dataset.shows) return;
  markTab(name);
  if (isClick) pushURL(onCurrentTab(location.href));
  else replaceURL(onCurrentTab(location.href));
  keepTab();
}

/** Whether an arrow key is meant for the list, and not for something that scrolls or has arrows of its own. */
export const takesArrow = ({ target, shiftKey }) => !shiftKey && rows?.offsetParent &&
  target.matches("body, #main, #list, #list *, #inspector :is(a, button, summary):not(.menu[open] *)");

/** Keeps the marked row with the message that is shown, unless Back or Forward has changed the URL already. */
function markShown() {
  const shown = $("#link") && new URL($("#link").dataset.link, location);
  if (!messagePath.test(location.pathname) || shown?.pathname === location.pathname) select(shownSeq());
}

/**
 * Asks for a message that has not come together with its list, because update.js waits for the end of an outage.
 * @param {string} url
 * @param {string} trouble
 */
function askWithList(url, trouble) {
  cancelOpening();
  if (!rows || hasInvalidFilter()) return leave(() => location.assign(url));

  markShown();
  report("list", trouble);
  showList(url);
}

function arrived() {
  const article = $("article", pane);
  showInspector();
  const seq = article?.dataset.seq || "";
  const another = !seq || seq !== pane.dataset.seq;
  if (another) {
    if (!beside.matches) {
      if (!pane.dataset.seq) scrollTo(0, 0);
      pane.focus({ preventScroll: true });
    }
    pane.dataset.seq = seq;
    const rest = document.title.replace(/#\d+ · /, "");
    document.title = article ? `${article.dataset.title} · ${rest}` : rest;
    if (article) announce(`Message ${seq}`);
  }
  if (!opening) select(seq);
  if (article) keepTab();
  inspect();
  if (another) scrollMessage();
}

/** Whether a response says that the explorer no longer has the message that is open. */
function isEvicted(url, response) {
  const path = (address) => new URL(address, location).pathname;
  return response.status === 410 && $("#link") && path(url) === path($("#link").dataset.link);
}

/** What is open stays on the screen although the explorer has it no more. */
function keepLastCopy() {
  const article = $("article", pane);
  import("./lastcopy.js").then((last) => last.keep(article));
}

/** Follows Back or Forward within the list that is shown. */
function followReturn() {
  cancelOpening();
  if (!messagePath.test(location.pathname)) return closeMessage();

  // At once, because rows may arrive and j may be pressed before the message has loaded.
  showInspector();
  select($$("[data-seq] a", rows).find((link) => link.pathname === location.pathname)?.closest("tr").dataset.seq);
  keepTab();
  showMessage(location.origin + location.pathname + location.search, true);
}

/** @param {import("./listevents.js").Update} [update] */
function startRows(update) {
  restorePlace(update);
  adopt($$("tr", rows));
  select($("article", pane)?.dataset.seq);
  rove();
  if (beside.matches) $("tr.sel", rows)?.scrollIntoView({ block: "nearest" });
}

/** Another list comes with its own copy of the message, whose links have the new filter. */
function followLists() {
  let arrow;
  addEventListener("listrequest", cancelOpening);
  addEventListener("listcancel", () => select(shownSeq()));
  addEventListener("beforelist", () => {
    cancelOpening();
    arrow = focusedArrow();
    if (shownSeq() && pane.scrollTop !== placedTop) readingTop = scrolledIn();
  });
  addEventListener("list", () => {
    if (root.dataset.view === "list") {
      pane.dataset.seq = "";
      readingTop = placedTop = 0;
      return inspect();
    }
    arrived();
    scrollMessage();
    if (arrow) $(`a[rel="${arrow}"]`, pane)?.focus({ preventScroll: true });
  });
}

export function start() {
  if (rows) {
    eachList(startRows);
    followLists();
  }
  if (pane) {
    pane.dataset.seq = $("article", pane)?.dataset.seq || "";
    if (pane.dataset.seq) {
      readingTop = location.hash ? 0 : scrolledBefore();
      keepTab();
    }
    inspect();
    if (readingTop || currentSection()) scrollMessage();
  }
  addEventListener("return", followReturn);
  pane?.addEventListener("click", (event) => {
    const link = event.target.closest("a[data-in-place]");
    if (!link || !plain(event)) return;
    event.preventDefault();
    showMessage(link.dataset.inPlace);
  });

  // The row that was pressed is the one that is meant, whatever has come under the pointer since.
  let pressed = null;
  on("pointerdown", "#rows", (event) => (pressed = event.target.closest("tr[data-seq]")));
  addEventListener("list", () => (pressed = null));
  on("click", "#rows", (event) => {
    const row = isKeyClick(event) ? event.target.closest("tr[data-seq]") : pressed;
    if (!row || event.target.closest(".pick, .turn-notes a") || !plain(event) || !getSelection().isCollapsed) return;
    event.preventDefault();
    open(row);
  });
  on("focusin", "#rows tr[data-seq] a", (_, link) => rove(link));
  // Another column or order is no reason to close the message, which these links may be older than.
  on("click", ".rows thead a", (event, link) => {
    if (!$("#inspector article") || !plain(event)) return;
    const [to, here] = [new URL(link.href), new URL(location)];
    event.preventDefault();
    const sorts = to.searchParams.get("sort") !== here.searchParams.get("sort"); // which leads to the first page
    for (const name of ["cols", "sort", "layout", ...(sorts ? ["before", "after"] : [])]) {
      here.searchParams.delete(name);
      for (const value of to.searchParams.getAll(name)) here.searchParams.append(name, value);
    }
    showList(here, link);
  });
  // The arrows of a message do what j and k do. This captures the click before the link is followed.
  pane?.addEventListener("click", (event) => {
    const arrow = event.target.closest("a[rel=next], a[rel=prev]");
    if (!arrow || !rows || !plain(event)) return;
    event.preventDefault();
    event.stopPropagation();
    step(arrow.rel === "next" ? 1 : -1);
  }, true);
  // A section is scrolled to. Only the server can leave a later page of the tree or the body.
  pane?.addEventListener("click", (event) => {
    const tab = event.target.closest("[data-section]");
    if (!tab || !showsSections() || !plain(event) || /[?&](at|skip|body)=/.test(location.search)) return;
    event.preventDefault();
    event.stopPropagation();
    enterSection(tab.dataset.pane, true);
    if (currentSection()) scrollToSection(0);
    else $("article", pane).scrollIntoView();
  }, true);
  // Replacing the message can scroll the pane too, before the new one is in its place.
  pane?.addEventListener("scroll", () => loading || !isInspected() || enterSection(tabAtTop()));
  // A message matches a filter by its own header, so it stays open beside the filtered list.
  on("click", "#inspector a:is(.is, .has)", (event, link) => {
    if (!rows || !beside.matches || !plain(event)) return;
    event.preventDefault();
    showList(besideMessage(new URL(link.href).searchParams), link);
  });
  on("click", "#close", (event) => {
    if (!plain(event) || !rows) return;
    event.preventDefault();
    back();
  });
  on("change", ".dialect select", (_, field) => {
    const form = field.form;
    go(`${form.action}?${new URLSearchParams(new FormData(form))}`);
  });
  on("submit", "#filter", (event, form) => {
    if (!rows || !beside.matches || !$("#inspector article")) return;
    event.preventDefault();
    showList(besideMessage(`${urlOfForm(form).searchParams}&ifmatch=1`), form);
  });
  on("formdata", "#filter, #options", ({ formData }) => {
    if (rows) return; // clicks.js leaves out the empty fields
    for (const name of new Set(formData.keys())) if (!formData.getAll(name).some(Boolean)) formData.delete(name);
  });
  splitter();
}

function splitter() {
  const bar = $("#splitter");
  const list = $("#list");
  if (!bar || !list) return;
  const set = (width) => {
    width = Math.round(Math.min(Math.max(width, 300), innerWidth - 400));
    root.style.setProperty("--list", `${width}px`);
    bar.setAttribute("aria-valuenow", width);
    remember({ list: width });
  };
  bar.setAttribute("aria-valuemax", innerWidth - 400);
  bar.setAttribute("aria-valuenow", Math.round(list.offsetWidth));
  bar.addEventListener("keydown", (event) => {
    const by = { ArrowLeft: -24, ArrowRight: 24, Home: -9999, End: 9999 }[event.key];
    if (!by) return;
    event.preventDefault();
    set(list.offsetWidth + by);
  });
  bar.addEventListener("pointerdown", (event) => {
    event.preventDefault();
    bar.setPointerCapture(event.pointerId);
    const from = list.offsetWidth - event.clientX;
    bar.onpointermove = (move) => set(from + move.clientX);
    bar.onlostpointercapture = () => (bar.onpointermove = null);
  });
}
