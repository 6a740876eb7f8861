// The explorer in the browser. Every page works without it, but for the live feed.
import { markDraft } from "./box.js";
import { $, $$, on, remember, remembered, root, tell } from "./dom.js";
import * as inspector from "./inspect.js";
import { eachList } from "./listevents.js";
import { noteTyping } from "./liststate.js";
import * as live from "./live.js";
import { isLost, leave as leavePage, probe } from "./outage.js";
import * as list from "./rows.js";
import { summarise } from "./summary.js";
import "./ticks.js";

const densities = ["compact", "normal", "comfortable"];

/** Shows a setting as it is in its form. */
function check(name, value) {
  const field = $(`#display [name="${CSS.escape(name)}"][value="${CSS.escape(value)}"]`);
  if (field) field.checked = true;
}

/** prefs.js loads the page again. */
function setZone(zone) {
  check("zone", root.dataset.zone ?? "page");
  leavePage(() => dispatchEvent(new CustomEvent("zonechange", { detail: { ...remembered(), zone } })));
}

function set(name, value) {
  if (name === "zone") return setZone(value);
  const plain = { theme: "auto", density: "normal", keyboard: "on", sources: "line" };
  remember({ [name]: value });
  if (value === plain[name]) delete root.dataset[name];
  else root.dataset[name] = value;
  check(name, value);
}

function denser(by) {
  const at = densities.indexOf(root.dataset.density || "normal");
  set("density", densities[Math.min(Math.max(at + by, 0), 2)]);
}

/** Follows a link of the header or value in focus in the panel of names. */
function panel(name) {
  const line = document.activeElement?.closest?.("#names li");
  const link = line && $(`:scope > ${name}, :scope > .verbs ${name}`, line);
  link?.click();
  return Boolean(link);
}

// A verb leads to another list or page; there the focus is where it was, or in the list.
const spot = "headerglass-focus";
function leave(done) {
  const focused = document.activeElement;
  const isKept = done && focused !== document.body && !focused.closest("#names"); // the sidebar keeps its elements
  if (isKept) sessionStorage.setItem(spot, JSON.stringify(focused.closest("[data-path]")?.dataset.path ?? null));
  return done;
}
function resume() {
  const kept = sessionStorage.getItem(spot);
  sessionStorage.removeItem(spot);
  if (!kept || location.hash) return;
  const what = JSON.parse(kept);
  const row = what !== null && $(`#tree tr[data-path="${CSS.escape(what)}"], .props tr[data-path="${CSS.escape(what)}"] .rowtools a, .json > [data-path="${CSS.escape(what)}"]`);
  (row || $("#rows a") || $("#q"))?.focus();
}

function nothing() {
  tell(inspector.chosen() ? "This value cannot be used in that filter" : "Hover over or focus a header first");
}

/** A browser remembers an import that has failed, so a script that is not there yet waits for the end of an outage. */
function lazily(load) {
  let module;
  const outageEnded = () => new Promise((resolve) => addEventListener("outage", resolve, { once: true }));
  return () => (module ??= isLost() ? outageEnded().then(load) : load());
}

const choice = lazily(() => import("./choice.js"));

const actions = {
  next: () => list.step(1),
  previous: () => list.step(-1),
  first: () => list.step("first"),
  last: () => list.step("last"),
  open: () => list.open(list.current()),
  full: () => $("#full")?.click(),
  back: () => list.back(),
  query: () => $("#q")?.select(),
  filter: () => leave(inspector.verb("is") || inspector.verb("has") || panel(".is")) || nothing(),
  exclude: () => leave(inspector.verb("not") || panel(".not")) || nothing(),
  column: () => leave(inspector.verb("col") || panel(".col")) || nothing(),
  copy: () => inspector.copyChosen("value") || nothing(),
  "copy-path": () => inspector.copyChosen("path") || nothing(),
  download: () => $("#download")?.click(),
  hex: () => inspector.focusBytes(),
  pause: () => live.toggle(),
  "show-new": () => live.showNew(),
  mark: () => choice().then((module) => module.toggle()),
  diff: () => choice().then((module) => module.diff()),
  zone: () => set("zone", root.dataset.zone === "local" ? "page" : "local"),
  denser: () => denser(-1),
  roomier: () => denser(1),
  help: () => $("#help")?.togglePopover(),
};

// The keys are written once, in the table of the help panel.
const keys = new Map();
for (const row of $$("[data-do]")) for (const key of row.dataset.keys.split("\n")) keys.set(key, row.dataset.do);

// What handles keys of its own comes before the keys of the page.
inspector.start();
list.start();

let prefix = "";
document.addEventListener("keydown", (event) => {
  const target = event.target;
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
  const typing = target.matches?.("input:not([type=radio], .pick *), select, textarea, [contenteditable]");
  if (event.key === "Escape") {
    const sheet = $("details.range[open]");
    if (sheet) fold(sheet, true);
    else if (typing) target.blur();
    else if (!$(":popover-open")) list.back();
    return;
  }
  if (typing || root.dataset.keyboard === "off") return;
  const pressable = target.closest?.("a, button, summary, input, [role=separator]");
  if (pressable && (event.key === "Enter" || (event.key === " " && !pressable.matches("a")))) return;
  if ($(":popover-open") && event.key !== "?") return;
  if (event.key.startsWith("Arrow") && !list.takesArrow(event)) return;
  const combined = `${prefix} ${event.key}`;
  const action = keys.get(combined) || keys.get(event.key);
  prefix = [...keys.keys()].some((k) => k.startsWith(`${event.key} `)) && !keys.has(combined) ? event.key : "";
  if (!action) return;
  event.preventDefault();
  actions[action]?.();
});

/** Closes a sheet of the query bar. */
function fold(sheet, focus) {
  sheet.open = false;
  if (focus) $("summary", sheet).focus();
}
document.addEventListener("pointerdown", (event) => {
  for (const sheet of $$("details.range[open]")) if (!sheet.contains(event.target)) fold(sheet);
});

on("click", "#mark", () => choice().then((module) => module.toggleOpen()));

on("click", "#more [popovertarget]", () => fold($("#more"), true));

on("click", "#details", () => set("sources", root.dataset.sources ? "line" : "table"));

// Counts are renewed while a backlog arrives, unless somebody is typing.
function reloadSoon() {
  const isInUse = () => $("input:focus, details.range[open]");
  setTimeout(async () => (!isInUse() && (await probe()) && !isInUse() ? location.reload() : reloadSoon()), 1000);
}
if ("reload" in root.dataset) reloadSoon();

// These listen here, not in their modules, so that input is not lost while a module is loading.
const moment = lazily(() => import("./moment.js"));
on("click", ".range", moment);
on("click", "#moment", () => {
  const now = new Date();
  moment().then((module) => module.mark(now));
});
on("submit", "#save", (event, form) => {
  event.preventDefault();
  import("./views.js").then((module) => module.save(form));
});
on("focusin", ".among", lazily(() => import("./valuesearch.js")));
const widths = lazily(() => import("./widths.js"));
on("keydown", ".rows thead a", (event, link) => {
  const by = event.shiftKey && { ArrowLeft: -16, ArrowRight: 16 }[event.key];
  if (!by) return;
  event.preventDefault();
  widths().then((module) => module.widen(link.closest("th"), by));
});
on("pointerover", ".rows thead", widths);
if (remembered().widths) widths();
addEventListener("load", () => import("./drop.js"));

// What is pasted where nothing takes it is looked for.
document.addEventListener("paste", (event) => {
  const filter = $("#q");
  if (!filter || event.target.closest?.("input, textarea")) return;
  event.preventDefault(); // or it would be inserted once more, where the focus is then
  filter.value = event.clipboardData.getData("text").trim();
  markDraft(filter);
  noteTyping(filter);
  filter.focus();
});

// The next list remembers its columns for this queue; see prefs.js.
on("click", "#reset-columns, .rows thead a:not(.by), #keys a, #inspector a", (event, link) => {
  const columns = (url) => new URL(url).searchParams.getAll("cols").join();
  const chooses = link.matches("#reset-columns, thead a") || (link.search.includes("cols=") && columns(link) !== columns(location));
  if (chooses && root.dataset.queue && !event.ctrlKey && !event.metaKey) sessionStorage.setItem("headerglass-choosing", root.dataset.queue);
});

on("change", "#display input", (_, field) => set(field.name, field.value));
eachList(() => Object.entries(remembered()).forEach((kept) => check(...kept)));
check("zone", root.dataset.zone);

summarise();
const filter = $("#q[data-complete]");
if (filter) {
  const combobox = { role: "combobox", ariaAutoComplete: "list", ariaExpanded: "false" };
  eachList(() => Object.assign(filter, combobox).setAttribute("aria-controls", "q-names"));
  eachList(() => filter.removeAttribute("list")); // it serves without scripts; WebKit's popup would take the next Enter
  const completions = lazily(() => import("./complete.js"));
  filter.addEventListener("focus", () => completions().then((complete) => complete.begin()), { once: true });
  if (filter.ariaInvalid) { // the page was loaded for the error, and the user goes on typing
    filter.focus();
    filter.setSelectionRange(filter.value.length, filter.value.length);
  }
}
if ($("#views[data-watches], #own")) import("./views.js");
live.start();
import("./pulse.js");
if ($("#rows")) {
  import("./columns.js");
  import("./exports.js");
  import("./facets.js");
  import("./left.js");
  import("./newtab.js");
  import("./standing.js");
  import("./title.js");
}
if ($("#live")) import("./restart.js");
if ($(".range [name=from]")) import("./timerange.js");
if ($("#inspector")) import("./pagekeys.js");
if (root.dataset.heartbeat) import("./heartbeat.js");
if ($("#tracing-notice")) import("./tracing.js");
eachList(() => $("#search") && import("./onward.js"));
eachList(() => $("#q[data-long]") && import("./longfilter.js"));
if ($("#choice") || sessionStorage.getItem("headerglass-marks")?.length > 2) choice(); // more than []
eachList(resume);
