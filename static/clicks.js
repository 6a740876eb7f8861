// @ts-check
// A click that changes the filter or the sidebar keeps the list's columns, and the message that is open beside them.
//
// The server writes both into the links. But it renders a message and new counts without knowing the columns, and
// another message may have been opened since.
import { $, root } from "./dom.js";

const feed = $("#live");
const messagePath = /m\/\d+$/;

const isBesideMessage = () => root.dataset.view === "message" && messagePath.test(location.pathname);

/**
 * @param {Element} control a link or a form
 * @param {URLSearchParams | FormData} fields
 * @returns {boolean} whether the control is to lead to the open message
 */
function keepView(control, fields) {
  if (feed?.dataset.layout) fields.set("layout", feed.dataset.layout);
  if (!control.closest("#keys") || !isBesideMessage()) return false;

  const here = new URLSearchParams(location.search);
  for (const name of ["all", "tab", "lang", "order"]) {
    const value = here.get(name);
    if (value) fields.set(name, value);
    else fields.delete(name);
  }
  fields.set("ifmatch", "1");
  return true;
}

/**
 * A page that was loaded with a message has links that keep it open, also after it has been closed.
 * @param {HTMLAnchorElement} link
 */
function leaveClosed(link) {
  if (root.dataset.view !== "list" || !messagePath.test(link.pathname)) return;

  const fields = new URLSearchParams(link.search);
  fields.delete("all");
  link.pathname = location.pathname;
  link.search = fields.toString() || "view=list";
}

/** @param {Event} event */
function followLink(event) {
  const link = /** @type {Element} */ (event.target).closest("a");
  if (link?.matches("#keys a, .rows thead a, #shown a")) leaveClosed(link);
  if (!link?.matches("#keys a[href]:not([href*='/help/']), #inspector a:is(.is, .has, .not), .chips a")) return;

  const url = new URL(link.href);
  if (keepView(link, url.searchParams)) url.pathname = location.pathname;
  link.href = url.href;
}

/** @param {FormDataEvent} event */
function completeForm({ target, formData }) {
  if (target instanceof Element && target.matches("#filter, #keys form")) keepView(target, formData);
}

/** @param {Event} event */
function aimForm({ target: form }) {
  if (!(form instanceof HTMLFormElement) || !form.closest("#keys")) return;

  const url = new URL(form.action);
  if (isBesideMessage() || messagePath.test(url.pathname)) form.action = location.pathname + url.hash;
}

// These run first, so that the other handlers see the finished URL.
document.addEventListener("click", followLink, { capture: true });
document.addEventListener("submit", aimForm, { capture: true });
document.addEventListener("formdata", completeForm, { capture: true });
