// What is counted beside the list: names and values, looked through and moved through; the histogram and
// its brush; the total. All of it is brought up to date.
import { $, $$, on, put } from "./dom.js";
import { eachList, fetchForList, isUpdating } from "./listevents.js";
import { showList } from "./update.js";

/** Makes one line of the panel, and what can be done with it, the only stop for Tab. */
function roveNames() {
  const line = document.activeElement.closest("#names li") || $("#names li");
  for (const link of $$("#names a")) link.tabIndex = link.closest("li") === line ? 0 : -1;
}

/** Leaves the names that hold what is typed. */
function find() {
  const text = $("#find")?.value.toLowerCase() || "";
  const bodyFields = $$("#body-names > .values > .fields > li");
  for (const line of [...$$("#names > ul > li"), ...bodyFields]) line.hidden = !$("bdi", line).textContent.toLowerCase().includes(text);
  if (bodyFields.some((line) => !line.hidden)) $("#names .section").hidden = false;
}

/** Applies the search and the stop for Tab to names that are new. */
function prepareNames() {
  roveNames();
  find();
}

export function summarise() {
  eachList(prepareNames);
  addEventListener("names", prepareNames);
  $("#find")?.addEventListener("input", find);
  on("focusin", "#names a", roveNames);
  on("keydown", "#names a", (event, link) => {
    const all = $$("#names a.has").filter((line) => line.offsetParent);
    const at = all.indexOf($(".has", link.closest("li")));
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: all.length - 1 }[event.key];
    if (to === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    (all[to] || link).focus();
  });
  on("pointerdown", "#chart svg", brush);
  on("click", "#chart svg", (event) => event.preventDefault());
  eachList(() => $("#search") || complete()); // else after the search, which would have to wait for it
  addEventListener("reachable", complete);
}

let brushing = false;

/** Puts in place what was counted since the page was drawn, and reports whether the total is. */
export function summary(counted) {
  if (isUpdating()) return false; // these counts are of the list that is about to go
  if (!brushing) put("#chart", counted.chart);
  if (counted.keys) import("./facets.js").then((module) => module.recount(counted.keys));
  const isShown = put("#total", counted.total);
  const redrive = isShown && $("#redrive-list");
  if (redrive) redrive.textContent = redrive.textContent.replace(/[\d,]+/, $("#total strong")?.textContent.trim());
  return isShown;
}

/** Fetches the counts that took too long for the page. */
export async function complete() {
  const url = $("#chart")?.dataset.summary;
  if (!url) return;
  try {
    const { response, text } = await fetchForList(url);
    if (response.ok) summary(JSON.parse(text));
  } catch {
    // The page stays as it is, and says that it is not complete.
  }
}

// Dragging over the histogram shows the messages of that time; a click on a bar is a link.
function brush(down, svg) {
  if (down.button) return;
  down.preventDefault();
  const { start, step, n, url, noTime, timedUrl } = svg.dataset;
  const box = svg.getBoundingClientRect();
  const at = (event) => Math.min(Math.max(Math.floor(((event.clientX - box.left) / box.width) * n), 0), n - 1);
  const first = at(down);
  let from, to;
  const band = document.createElementNS("http://www.w3.org/2000/svg", "rect");
  band.setAttribute("class", "brush");
  band.setAttribute("height", 40);
  const mark = (event) => {
    [from, to] = [Math.min(first, at(event)), Math.max(first, at(event))];
    band.setAttribute("x", from * 8);
    band.setAttribute("width", (to - from + 1) * 8);
  };
  mark(down);
  svg.prepend(band);
  brushing = true;
  svg.setPointerCapture(down.pointerId);
  svg.onpointermove = mark;
  const stop = () => {
    svg.onpointermove = svg.onpointerup = svg.onpointercancel = null;
    brushing = false;
    band.remove();
  };
  svg.onpointercancel = stop;
  svg.onpointerup = () => {
    stop();
    // A range would also select the messages without a time that were read during it.
    const [firstRead, lastRead] = noTime?.split(" ").map(Number) ?? [];
    const target = new URL(from <= lastRead && to >= firstRead ? timedUrl : url, location);
    target.searchParams.set("from", new Date(+start + from * step).toISOString());
    target.searchParams.set("to", new Date(+start + (to + 1) * step).toISOString());
    showList(target);
  };
}
