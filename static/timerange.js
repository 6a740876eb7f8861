// @ts-check
// Shows beside a field of the time menu why the server has refused its time, so that no error page takes the list's place.
import { $, $$, on } from "./dom.js";
import { noteTyping } from "./liststate.js";

const checkLimitMs = 3000;
const ends = ".range :is([name=from], [name=to])";

function clear() {
  $("#bad-time")?.remove();
  for (const field of $$(ends)) for (const name of ["aria-invalid", "aria-describedby"]) field.removeAttribute(name);
}

/**
 * Reports whether the page has the field.
 * @param {string} refusal the name of a field, a space, and the reason
 */
function show(refusal) {
  const [name, ...words] = refusal.split(" ");
  const field = $$(ends).find((end) => end.name === name);
  if (!field) return false;

  clear();
  const reason = Object.assign(document.createElement("p"), { id: "bad-time", className: "bad", textContent: words.join(" ") });
  reason.setAttribute("role", "alert");
  field.closest("label").after(reason);
  field.setAttribute("aria-invalid", "true");
  field.setAttribute("aria-describedby", reason.id);
  field.closest("details").open = true;
  field.focus();
  return true;
}

/** @param {Event} event of update.js, which has asked for a list */
function keepList(event) {
  if (!show(/** @type {CustomEvent} */ (event).detail)) return;

  event.preventDefault();
  for (const field of $("#filter").elements) noteTyping(field); // or the cancelled request would revert them
}

/**
 * Asks what is wrong with the range of a form. Returns null if nothing is, or if no answer comes.
 * @param {HTMLFormElement} form
 * @param {HTMLElement | null} submitter
 */
async function refusalOf(form, submitter) {
  const url = new URL($("#filter").action);
  url.search = "limit=1&time=received"; // the list that costs least
  for (const [name, value] of new FormData(form, submitter)) {
    if (["from", "to", "last", "tz"].includes(name)) url.searchParams.set(name, String(value));
  }

  const options = { method: "HEAD", headers: { Accept: "text/html" }, signal: AbortSignal.timeout(checkLimitMs) };
  const response = await fetch(location.origin + url.pathname + url.search, options).catch(() => null);
  return response?.headers.get("Headerglass-Bad-Time");
}

/** @param {SubmitEvent} event of a page whose form loads the next page */
async function checkFirst(event) {
  const form = /** @type {HTMLFormElement} */ (event.target);
  const isChanged = $$(ends).some((end) => end.form === form && end.value !== end.defaultValue);
  if (!isChanged || form.dataset.checked === rangeOf(form)) return;

  event.preventDefault();
  const range = rangeOf(form);
  const refusal = await refusalOf(form, event.submitter);
  if (range !== rangeOf(form) || (refusal && show(refusal))) return;

  form.dataset.checked = range;
  form.requestSubmit(event.submitter);
}

/** @param {HTMLFormElement} form */
function rangeOf(form) {
  const fields = new FormData(form);
  return JSON.stringify([fields.get("from"), fields.get("to")]);
}

addEventListener("badtime", keepList);
if (!$("#rows") || $("#q-error")) document.addEventListener("submit", checkFirst);
on("input", ends, clear);
document.addEventListener("toggle", () => $("details:not([open]) #bad-time") && clear(), { capture: true });
