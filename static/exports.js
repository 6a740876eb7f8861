// @ts-check
// The Export menu counts the cut bodies when it opens, and its links allow cut bodies only after it has said that there are some.
import { $, $$, num, on } from "./dom.js";
import { eachList } from "./listevents.js";

/** @type {HTMLDetailsElement} */
let menu;
const noneCut = "cut=0";
const anyCut = "cut=any";

/** The filter for the chosen rows, or "". */
let chosen = "";
/** What the menu has announced, as parameters. */
let announced = "";
let counting = new AbortController();

/**
 * @param {HTMLAnchorElement} link
 * @param {string} parameters
 */
function urlOf(link, parameters) {
  link.dataset.all ??= link.getAttribute("href") ?? "";
  if (!chosen && !parameters) return link.dataset.all;

  const url = new URL(link.dataset.all, location.href);
  if (chosen) url.searchParams.set("and", chosen);
  new URLSearchParams(parameters).forEach((value, name) => url.searchParams.set(name, value));
  return url.pathname + url.search;
}

function drawLinks() {
  for (const link of $$(".files li a")) link.href = urlOf(link, "bodies" in link.dataset ? announced : "");
}

/**
 * Shows the server's note. It has none if the given announcement still holds.
 * @param {string} parameters
 */
async function fetchNote(parameters) {
  const response = await fetch(urlOf($("#export-count"), parameters), { headers: { "HX-Request": "true" }, signal: counting.signal });
  if (response.status === 204) return;
  if (!response.ok) throw new Error(response.statusText);

  $("#export-note").innerHTML = await response.text();
  announced = $(".export-note").dataset.parameters;
  drawLinks();
  mentionLimit();
}

/** The menu leaves out a limit that the list was below, but messages may have arrived since. */
function mentionLimit() {
  const limit = Number($("[data-limit]", menu)?.dataset.limit);
  const note = $(".export-note");
  if (!(Number(note.dataset.messages) >= limit)) return;

  const line = document.createElement("p");
  line.textContent = `A file has at most the newest ${num(limit)}.`;
  note.prepend(line);
}

/**
 * @param {string} text
 * @param {string} parameters
 */
function say(text, parameters) {
  $("#export-note").textContent = text;
  announced = parameters;
  drawLinks();
}

function count() {
  counting.abort();
  counting = new AbortController();
  if (!menu.open) return say("", "");

  const { signal } = counting;
  say("Checking the bodies…", noneCut);
  fetchNote("").catch(() => signal.aborted || say("The bodies could not be checked. Large ones may be cut.", anyCut));
}

/**
 * A browser does not show why a download has failed, so the menu asks.
 * @param {HTMLAnchorElement} link
 */
async function explainFailure(link) {
  if (!announced || announced === anyCut) return;

  await fetchNote(announced).catch(() => {});
  const anyway = $("#export-anyway");
  if (anyway) Object.assign(anyway, { href: urlOf(link, anyCut), download: "" });
}

/**
 * Narrows the exports to the chosen rows, or restores them if there are none.
 * @param {string} filter
 * @param {number} rows
 */
export function narrowExports(filter, rows) {
  if (!menu || filter === chosen) return;

  const scope = $(".sheet > p", menu);
  scope.dataset.all ??= scope.textContent;
  scope.textContent = rows ? `The ${num(rows)} chosen, as` : scope.dataset.all;
  chosen = filter;
  count();
}

addEventListener("columns", drawLinks);
on("click", ".files a[data-bodies]", (_, link) => explainFailure(link));
eachList(() => {
  menu = $(".files");
  chosen = "";
  menu?.addEventListener("toggle", count);
  if (menu) count(); // the menu may have been opened before this module was loaded
});
