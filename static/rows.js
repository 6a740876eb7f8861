// The list: opening messages beside it, moving through it, and its width.
import { $, $$, announce, on, remember, root } from "./dom.js";
import { inspect } from "./inspect.js";
import { keepTab, restorePlace, withTab } from "./place.js";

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
    if (link) link.tabIndex = -1;
  }
}

export function current() {
  return document.activeElement?.closest?.("#rows tr") || $("tr.sel", rows || document);
}

const keyRepeatMs = 120;

let wanted = null; // the next request for the inspector
let loading = false;
let closed = false; // while a message was loading
let opening = 0; // a timer, so that holding a key down opens only the message where it stops
let stepsAhead = 0; // steps beyond the rows, which wait for the links of the message that is loading
let listScroll = 0; // of the window, while a message hides the list or its cause

const focusedArrow = () => document.activeElement.closest("#inspector nav a")?.rel;

/** Replaces what the inspector shows. Requests go one at a time, so that the last one wins. */
export async function go(url, push = url) {
  if (!window.htmx || !pane || root.dataset.view === "full") {
    location.assign(url);
    return;
  }
  wanted = { url, push };
  if (loading) return;

  loading = true;
  while (wanted) {
    const request = wanted;
    wanted = null;
    closed = false;
    const arrow = focusedArrow();
    await htmx.ajax("GET", request.url, { target: "#inspector", swap: "innerHTML", push: request.push }).catch(() => {});
    if (arrow) $(`a[rel="${arrow}"]`, pane)?.focus({ preventScroll: true });
  }
  loading = false;
  closed = false;
  stepBeyondRows(0);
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
  wanted = null;
}

function select(seq) {
  if (!rows) return;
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
    if (focusedArrow()) url.hash = link.id; // the browser focuses it on the next page
    location.assign(url);
    return;
  }
  select("");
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
  if (!rows) {
    location.assign(close.href);
    return;
  }
  history.pushState({ htmx: true }, "", close.href);
  closeMessage();
}

function closeMessage() {
  closed = loading;
  cancelOpening();
  const seq = $("article", pane)?.dataset.seq;
  pane.replaceChildren();
  pane.dataset.seq = "";
  root.dataset.view = "list";
  document.title = document.title.replace(/#\d+ · /, "");
  select("");
  scrollTo(0, listScroll);
  document.activeElement.blur(); // after Back, the browser resets a focus that has not changed
  ($(`tr[data-seq="${seq}"] a`, rows) || $("a[tabindex='0']", rows))?.focus();
}

function showInspector() {
  if (root.dataset.view !== "list") return;
  listScroll = scrollY;
  root.dataset.view = "message";
}

function arrived() {
  const article = $("article", pane);
  showInspector();
  const seq = article?.dataset.seq || "";
  if (!seq || seq !== pane.dataset.seq) {
    pane.scrollTop = 0;
    if (!beside.matches) {
      scrollTo(0, 0);
      pane.focus({ preventScroll: true });
    }
    pane.dataset.seq = seq;
    const rest = document.title.replace(/#\d+ · /, "");
    document.title = article ? `${article.dataset.title} · ${rest}` : rest;
    if (article) announce(`Message ${seq}`);
  }
  if (!opening && !wanted) select(seq);
  if (article) keepTab();
  inspect();
}

export function start() {
  if (rows) {
    restorePlace();
    adopt($$("tr", rows));
    select($("article", pane)?.dataset.seq);
    rove();
    if (beside.matches) $("tr.sel", rows)?.scrollIntoView({ block: "nearest" });
  }
  if (pane) {
    pane.dataset.seq = $("article", pane)?.dataset.seq || "";
    if (pane.dataset.seq) keepTab();
    inspect();
  }
  document.addEventListener("htmx:after:swap", arrived);
  // htmx would load the page again on Back and Forward, and with it newer rows.
  document.addEventListener("htmx:before:history:restore", (event) => {
    if (!rows) return;
    event.preventDefault();
    cancelOpening();
    if (!/\/m\/\d+$/.test(location.pathname)) return closeMessage();

    // At once, because rows may arrive and j may be pressed before the message has loaded.
    showInspector();
    select($$("[data-seq] a", rows).find((link) => link.pathname === location.pathname)?.closest("tr").dataset.seq);
    keepTab();
    go(location.href, false);
  });
  // What is open stays on the screen although the explorer has it no more.
  document.addEventListener("htmx:after:request", (event) => {
    if (closed) return event.preventDefault();
    const { response, request } = event.detail.ctx;
    const path = (address) => new URL(address, location).pathname;
    const article = $("article", pane);
    if (response.status !== 410 || !$("#link") || path(request.action) !== path($("#link").dataset.link)) return;
    event.preventDefault();
    import("./lastcopy.js").then((last) => last.keep(article));
  });

  const plain = (event) => !event.defaultPrevented && event.button === 0 && !event.metaKey && !event.ctrlKey && !event.shiftKey && !event.altKey;
  // The row that was pressed is the one that is meant, whatever has come under the pointer since.
  let pressed = null;
  on("pointerdown", "#rows", (event) => (pressed = event.target.closest("tr[data-seq]")));
  on("click", "#rows", (event) => {
    const row = event.detail ? pressed : event.target.closest("tr[data-seq]");
    if (!row || !plain(event) || !getSelection().isCollapsed) return;
    event.preventDefault();
    open(row);
  });
  on("focusin", "#rows tr[data-seq] a", (_, link) => rove(link));
  // Another column or order is no reason to close the message, which these links may be older than.
  on("click", ".rows thead a", (event, link) => {
    if (!$("#inspector article") || !plain(event)) return;
    const [to, here] = [new URL(link.href), new URL(location)];
    if (to.searchParams.get("q") !== here.searchParams.get("q")) return;
    event.preventDefault();
    for (const name of ["cols", "sort"]) {
      here.searchParams.delete(name);
      for (const value of to.searchParams.getAll(name)) here.searchParams.append(name, value);
    }
    location.assign(here);
  });
  // The arrows of a message do what j and k do. This captures the click before htmx follows the link.
  pane?.addEventListener("click", (event) => {
    const arrow = event.target.closest("a[rel=next], a[rel=prev]");
    if (!arrow || !rows || !plain(event)) return;
    event.preventDefault();
    event.stopPropagation();
    step(arrow.rel === "next" ? 1 : -1);
  }, true);
  // A message matches a filter by its own header, so it stays open beside the filtered list.
  on("click", "#inspector a:is(.is, .has)", (event, link) => {
    if (!rows || !beside.matches || !plain(event)) return;
    event.preventDefault();
    const url = new URL(withTab(link.href));
    url.pathname = location.pathname;
    if (new URL(location).searchParams.has("all")) url.searchParams.set("all", 1);
    location.assign(url);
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
    const query = new URLSearchParams([...new FormData(form)].filter(([, value]) => value));
    if (new URL(location).searchParams.has("all")) query.set("all", 1);
    location.assign(withTab(`?${query}&ifmatch=1`));
  });
  on("submit", "#filter, #options", (_, form) => {
    for (const field of form.elements) if (field.name && !field.value) field.disabled = true;
  });
  addEventListener("pageshow", () => $$(".bar :disabled").forEach((field) => (field.disabled = false)));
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
