// @ts-check
// Lists the hits of a search among values while it is typed. Enter loads them as a page, as it does without scripts.
import { $, $$, announce, on } from "./dom.js";
import { findLine, idOf, nameLineOf, valuesOf } from "./lines.js";
import { eachList, fetchForList } from "./listevents.js";

const typingMs = 150;

let timer = 0;
let request = new AbortController();

/** @param {HTMLInputElement} field */
async function showHits(field) {
  const url = new URL(field.form?.dataset.counts ?? "", location.href);
  url.searchParams.delete("top");
  url.searchParams.set("among", String(new FormData(field.form ?? undefined).get("among")));
  url.searchParams.set("contain", field.value);

  request = new AbortController();
  try {
    const { text } = await fetchForList(url, { signal: request.signal });
    const counted = new DOMParser().parseFromString(JSON.parse(text).keys, "text/html");
    const name = nameLineOf(field);
    const hits = valuesOf(findLine(idOf(name), counted));
    if (!hits) return;

    const focused = valuesOf(name)?.querySelector("a:focus"); // Down can come before the hits
    valuesOf(name)?.replaceWith(hits);
    const line = focused && (findLine(idOf(focused.closest("li")), hits) ?? hits);
    if (line) ($(`a.${focused.classList[0]}`, line) ?? field).focus();
    announce(`${hits.querySelectorAll(":scope > [aria-label] > li").length} listed`);
  } catch {
    // A later search has taken over, or the server is gone. Enter would say which.
  }
}

/** @param {HTMLInputElement} field */
function search(field) {
  request.abort();
  clearTimeout(timer);
  timer = setTimeout(showHits, typingMs, field);
}

on("input", ".among input", (_, field) => search(field));

on("keydown", ".among input", (event, field) => {
  if (event.key !== "ArrowDown") return;

  event.preventDefault();
  const first = valuesOf(nameLineOf(field))?.querySelector("a.has");
  if (first instanceof HTMLElement) first.focus();
});

// The user may have typed while this module or the list was loading.
eachList(() => $$(".among [name=contain]").filter((field) => field.value !== field.defaultValue).forEach(search));
