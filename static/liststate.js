// @ts-check
// The home of what a page load resets. A list that is updated in place must equal its fresh load, so the rule is that
// everything goes with its list, and what stays is an exception that is written here.
//
// The scripts keep their variables in perList. TestStateGoesWithItsList refuses any other that it has no reason for.
// What the browser holds is reset below: fields, menus, the focus, the scroll position and the fragment's target.
import { $, $$, root } from "./dom.js";

/**
 * Returns variables that begin anew with each list, before the listeners that are added later hear of it.
 * @template {object} T
 * @param {() => T} initial
 */
export function perList(initial) {
  const state = initial();
  addEventListener("list", () => Object.assign(state, initial()));
  return state;
}

/** The settings are the browser's, and the rows and the message are replaced with their fields. */
const fields = ":is(input:not([type=hidden]), select):not(#display *, #rows *, #inspector *, #chosen-queue)";

/** @typedef {HTMLInputElement | HTMLSelectElement} Field */

/** @type {Set<Field>} typed in since the latest request, and so meant for the next list */
const typed = new Set();
/** @type {Set<Field>} sent with a request that is on its way */
const sent = new Set();

const request = perList(() => ({ keepsScroll: false }));

/** @param {Field} field */
function revert(field) {
  if (field instanceof HTMLSelectElement) for (const option of field.options) option.selected = option.defaultSelected;
  else if (field.value !== field.defaultValue) field.value = field.defaultValue;
  typed.delete(field);
  if (field.id === "q") field.form?.classList.remove("draft");
}

/**
 * Does what a page load would do when it begins.
 * @param {Element | undefined} control the link or the form that has asked for a list
 */
export function noteRequest(control) {
  request.keepsScroll = "cause" in root.dataset || Boolean(control?.closest("#keys, thead"));
  typed.clear();
  for (const field of $$(fields)) {
    if (field.form === control) sent.add(field);
    else if (field.form?.id === "filter" && !sent.has(field)) revert(field); // now, or a quick next click would send it
  }

  for (const menu of $$("details.range[open]")) menu.open = false;
  $("#help:popover-open")?.hidePopover();

  // A focus that stays after a click would take Space and the arrows from the list.
  if (control) $(":focus:not(:focus-visible, #rows *)")?.blur();
}

/** A narrow window shows the sidebar if the fragment names a part of it. Without a load, :target does not follow the URL. */
function noteTarget() {
  root.dataset.target = document.getElementById(location.hash.slice(1))?.closest("#keys") ? "sidebar" : "";
}

/**
 * Replaces the list, and does what a page load would do when it ends.
 * @param {() => void} replace
 */
export function resetAround(replace) {
  const values = new Map([...typed].map((field) => [field, field.value]));
  replace();

  for (const field of $$(fields)) {
    const draft = values.get(field);
    if (draft === undefined) revert(field);
    else if (field.value !== draft) field.value = draft;
  }

  // After Enter, the keys are for the list again.
  const focused = $(":is(.top, .bar, .find) :focus");
  if (!typed.has(focused) && [...sent].some((field) => field.form === focused?.form)) focused.blur();
  sent.clear();

  noteTarget();

  $("#scroll").scrollTop = 0;
  if (!request.keepsScroll) scrollTo(0, 0);
}

/** @param {Field} field keeps its text if a list is on its way */
export function noteTyping(field) {
  if (!field.matches(fields)) return;

  typed.add(field);
  sent.delete(field);
}

/** The fields with input that the user has not sent. */
export const drafts = () => [...typed];

// On the window, because emptying a search sends its form first, and the user may go on typing.
addEventListener("input", (event) => noteTyping(/** @type {Field} */ (event.target)));

// The fields of a menu are sent with the search box, where nobody would see them.
document.addEventListener("toggle", ({ target: menu }) => {
  if (!(menu instanceof HTMLDetailsElement) || menu.open) return;
  for (const field of $$(`${fields}[form]`, menu)) if (!sent.has(field)) revert(field);
}, { capture: true });

addEventListener("hashchange", noteTarget);
addEventListener("listcancel", () => {
  sent.forEach(revert);
  sent.clear();
});
