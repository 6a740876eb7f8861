// @ts-check
// Makes this page look like the server's page of another list. It morphs the whole body, so that no link or form can
// be forgotten and keep the previous filter.
import { $, $$, announce, on, root } from "./dom.js";
import { morph } from "./morph.js";

/** These belong to the scripts. A morphed row would pass its check to another message, so rows are replaced instead. */
const leftAlone = "#rows, #inspector, #splitter, #q-names, #chosen-queue, #display, #announce, #toast, noscript";
const textFields = ":is(.top, .bar, #keys) input:not([type=hidden], [type=radio])";

/** @type {Set<Element>} the fields that were typed in since the latest request */
const typed = new Set();
/** @type {Set<HTMLFormElement | null>} */
const submitted = new Set();
let keepsScroll = false;

on("input", textFields, (_, field) => typed.add(field));

/**
 * Pages of one shape have the same scripts and source, and their numbers mean the same messages.
 * @param {Document} page
 */
function shapeOf(page) {
  const feed = $("#live", page)?.dataset;
  if (!feed || !$("#rows", page) || $("#q-error", page)) return "";

  const list = new URL(feed.page, location.href);
  const scripts = $$("script", page).map((script) => script.getAttribute("src"));
  const { reload, heartbeat } = page.documentElement.dataset;
  return JSON.stringify([feed.run, list.pathname, list.searchParams.get("cause"), scripts, reload, heartbeat]);
}

/** @param {Document} page */
export const hasSameShape = (page) => shapeOf(page) === shapeOf(document);

/**
 * Does to the control that has asked for a list what a page load would do.
 * @param {Element | undefined} control
 */
export function noteRequest(control) {
  typed.clear();
  keepsScroll = "cause" in root.dataset || Boolean(control?.closest("#keys, thead"));
  if (!control) return;

  if (control instanceof HTMLFormElement) submitted.add(control);
  for (const menu of $$("details.range[open]")) menu.open = false;
  $("#help:popover-open")?.hidePopover();

  // A focus that stays after a click would take Space and the arrows from the list.
  $(":focus:not(:focus-visible, #rows *)")?.blur();
}

/**
 * Gives each field the server's text. A draft stays, unless it was submitted or a later click has changed that text.
 * @param {Map<HTMLInputElement, {text: string, applied: string}>} before
 * @param {boolean} returns
 */
function settleFields(before, returns) {
  for (const [field, { text, applied }] of before) {
    const isUsed = submitted.has(field.form) || field.id === "find"; // which has led to the name that was clicked
    const isSpent = returns || isUsed || text === applied || field.defaultValue !== applied;
    const wanted = isSpent && !typed.has(field) ? field.defaultValue : text;
    if (field.value !== wanted) field.value = wanted;
  }
  for (const option of $$(".bar select[form] option")) option.selected = option.defaultSelected;

  // After Enter, the keys are for the list again.
  const focused = $(":is(.top, .bar, .find) :focus");
  if (submitted.has(focused?.form) && !typed.has(focused)) focused.blur();
  submitted.clear();
}

/**
 * @param {Document} page
 * @param {boolean} returns by Back or Forward
 */
export function swap(page, returns) {
  const fields = new Map($$(textFields).map((field) => [field, { text: field.value, applied: field.defaultValue }]));

  for (const part of ["#rows", "#inspector"]) $(part).replaceChildren(...$(part, page).childNodes);
  morph(document.body, page.body, leftAlone);
  document.title = page.title;
  const { view, queue = "" } = page.documentElement.dataset;
  Object.assign(root.dataset, { view, queue });
  settleFields(fields, returns);

  $("#scroll").scrollTop = 0;
  if (!keepsScroll) scrollTo(0, 0);
  announce($("#total")?.textContent ?? "");
}

addEventListener("listcancel", () => submitted.clear());
