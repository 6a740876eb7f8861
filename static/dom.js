// What the other modules share.
export const root = document.documentElement;
/** @type {(selector: string, within?: ParentNode) => any} */
export const $ = (selector, within = document) => within.querySelector(selector);
/** @type {(selector: string, within?: ParentNode) => any[]} */
export const $$ = (selector, within = document) => [...within.querySelectorAll(selector)];

/**
 * Listens on the document for events inside elements that match, now or later.
 * @param {string} type
 * @param {string} selector
 * @param {(event: any, element: any) => unknown} handle
 */
export function on(type, selector, handle) {
  document.addEventListener(type, (event) => {
    const element = event.target.closest?.(selector);
    if (element) handle(event, element);
  });
}

/** Replaces what a panel holds, unless the reader is in it. */
export function put(selector, html) {
  const panel = $(selector);
  if (!html || !panel || panel.contains(document.activeElement) || panel.matches(":hover")) return false;
  panel.innerHTML = html;
  return true;
}

/** Says something to those who cannot see the page change. */
export function announce(text) {
  const box = $("#announce");
  box.textContent = "";
  requestAnimationFrame(() => (box.textContent = text));
}

/**
 * The sequence number in a row's key, which is "49", or "orders:49" if several queues are open.
 * @param {string} key
 */
export const seqIn = (key) => Number(key.split(":").at(-1));

let fading = 0;
/** Says what the reader's own doing came to, to everyone. */
export function tell(text) {
  announce(text);
  const toast = $("#toast");
  toast.textContent = text;
  toast.hidden = false;
  clearTimeout(fading);
  fading = setTimeout(() => (toast.hidden = true), 2500);
}

export function remembered() {
  try {
    return JSON.parse(localStorage.getItem("headerglass") || "{}") || {};
  } catch {
    return {};
  }
}

export function remember(change) {
  try {
    localStorage.setItem("headerglass", JSON.stringify({ ...remembered(), ...change }));
  } catch {
    // The page works without a memory.
  }
}

export const num = (n) => n.toLocaleString("en");
export const count = (n, noun) => `${num(n)} ${noun}${n === 1 ? "" : "s"}`;
