// @ts-check
// Passes the links and forms that lead to another list to update.js.
//
// Such a click keeps the list's columns, and the message that is open beside them. The server writes both into the
// links. But it renders a message and new counts without knowing the columns, and another message may have been opened since.
import { $, root } from "./dom.js";
import { isUpdating } from "./listevents.js";
import { showList } from "./update.js";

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
  for (const name of ["all", "tab", "lang", "order", "f", "seen"]) {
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
  for (const name of ["all", "f", "seen"]) fields.delete(name);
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

/** @param {MouseEvent} event */
export const isPlainClick = (event) => !(event.defaultPrevented || event.button || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);

/**
 * Firefox counts Enter on a link as one click, but names no pointer.
 * @param {PointerEvent} event
 */
export const isKeyClick = (event) => !event.detail || event.pointerType === "";

/**
 * Whether a URL probably has this page's shape. The server's answer decides.
 * @param {URL} url
 */
function isOfThisList(url) {
  const list = new URL(feed.dataset.page, location.href);
  const hasList = url.pathname === list.pathname || (messagePath.test(url.pathname) && url.searchParams.get("view") !== "full");
  return url.origin === list.origin && hasList && url.searchParams.get("cause") === list.searchParams.get("cause");
}

/** @param {MouseEvent} event */
function showLink(event) {
  const link = /** @type {Element} */ (event.target).closest?.("a[href]:not([href^='#'], [download], [target], .brand)");
  if (!(link instanceof HTMLAnchorElement) || !isPlainClick(event)) return;

  // A narrow window shows the sidebar for the target of a fragment, which only a page load sets.
  const url = new URL(link.href);
  if (!isOfThisList(url) || (url.hash && !$("#keys").offsetWidth)) return;

  event.preventDefault();
  if (url.hash === "#found") url.hash = "";
  showList(url, link);
}

/**
 * @param {HTMLFormElement} form
 * @param {HTMLElement | null} [submitter]
 */
export function urlOfForm(form, submitter) {
  const url = new URL(form.action);
  const fields = [...new FormData(form, submitter)].filter(([, value]) => value || form.id !== "filter");
  url.search = String(new URLSearchParams(/** @type {string[][]} */ (fields)));
  url.hash = "";
  return url;
}

/** @param {SubmitEvent} event */
function showForm(event) {
  const form = /** @type {HTMLFormElement} */ (event.target);
  if (event.defaultPrevented || !form.matches("#filter, #keys form")) return;

  event.preventDefault();
  const url = urlOfForm(form, event.submitter);
  // A time range is sent with the box, whose text is older than a tick that is on its way.
  if (isUpdating() && event.submitter?.closest(".range") && !form.matches(".draft")) {
    const shown = new URL(feed.dataset.page, location.href).searchParams;
    for (const name of ["q", "typed", "was"]) url.searchParams.delete(name);
    for (const [name, value] of shown) if (["q", "filter"].includes(name)) url.searchParams.set(name, value);
  }
  showList(url, form);
}

if ($("#rows")) {
  // These run first, so that the other handlers see the finished URL.
  document.addEventListener("click", followLink, { capture: true });
  document.addEventListener("submit", aimForm, { capture: true });
  document.addEventListener("formdata", completeForm, { capture: true });

  // These run last, for what no other handler has taken.
  addEventListener("click", showLink);
  addEventListener("submit", showForm);
}
