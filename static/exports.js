// @ts-check
// The Export menu counts the cut bodies when it opens, and its links allow cut bodies only after it has said that there are some.
import { $, $$, num, on } from "./dom.js";
import { eachList } from "./listevents.js";
import { perList } from "./liststate.js";
import { fetchPart } from "./update.js";

const noneCut = "cut=0";
const anyCut = "cut=any";

const files = perList(() => ({
  /** @type {HTMLDetailsElement} */
  menu: $(".files"),
  /** The filter for the chosen rows, or "". */
  chosen: "",
  /** What the menu has announced, as parameters. */
  announced: "",
}));
let counting = new AbortController();

/**
 * @param {HTMLAnchorElement} link
 * @param {string} parameters
 */
function urlOf(link, parameters) {
  link.dataset.all ??= link.getAttribute("href") ?? "";
  if (!files.chosen && !parameters) return link.dataset.all;

  const url = new URL(link.dataset.all, location.href);
  if (files.chosen) url.searchParams.set("and", files.chosen);
  new URLSearchParams(parameters).forEach((value, name) => url.searchParams.set(name, value));
  return url.pathname + url.search;
}

function drawLinks() {
  for (const link of $$(".files li a")) link.href = urlOf(link, "bodies" in link.dataset ? files.announced : "");
}

/**
 * Shows the server's note. It has none if the given announcement still holds.
 * @param {string} parameters
 */
async function fetchNote(parameters) {
  const response = await fetchPart(urlOf($("#export-count"), parameters), counting.signal);
  if (response.status === 204) return;
  if (!response.ok) throw new Error(response.statusText);

  $("#export-note").innerHTML = await response.text();
  files.announced = $(".export-note").dataset.parameters;
  drawLinks();
  mentionLimit();
}

/** The menu leaves out a limit that the list was below, but messages may have arrived since. */
function mentionLimit() {
  const limit = Number($("[data-limit]", files.menu)?.dataset.limit);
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
  files.announced = parameters;
  drawLinks();
}

function count() {
  counting.abort();
  counting = new AbortController();
  if (!files.menu.open) return say("", "");

  const { signal } = counting;
  say("Checking the bodies…", noneCut);
  fetchNote("").catch(() => signal.aborted || say("The bodies could not be checked. Large ones may be cut.", anyCut));
}

/**
 * A browser does not show why a download has failed, so the menu asks.
 * @param {HTMLAnchorElement} link
 */
async function explainFailure(link) {
  if (!files.announced || files.announced === anyCut) return;

  await fetchNote(files.announced).catch(() => {});
  const anyway = $("#export-anyway");
  if (anyway) Object.assign(anyway, { href: urlOf(link, anyCut), download: "" });
}

/**
 * Narrows the exports to the chosen rows, or restores them if there are none.
 * @param {string} filter
 * @param {number} rows
 */
export function narrowExports(filter, rows) {
  if (!files.menu || filter === files.chosen) return;

  const scope = $(".sheet > p", files.menu);
  scope.dataset.all ??= scope.textContent;
  scope.textContent = rows ? `The ${num(rows)} chosen, as` : scope.dataset.all;
  files.chosen = filter;
  count();
}

addEventListener("columns", drawLinks);
on("click", ".files a[data-bodies]", (_, link) => explainFailure(link));
eachList(() => {
  files.menu?.addEventListener("toggle", count);
  if (files.menu) count(); // the menu may have been opened before this module was loaded
});
