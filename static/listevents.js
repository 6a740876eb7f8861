// @ts-check
// One page shows many lists, so a script must not keep what it has read from the first; see liststate.js. update.js
// sends these events to the window, in this order:
//
//   listrequest  another list was asked for; the old one is still shown
//   badtime      the server has refused its time range; cancel the event to stay on this list
//   listcancel   it will not come
//   listcheck    it has arrived; detail is a Check. Cancel the event to load the page instead
//   beforelist   it is about to be shown; detail is its Document, which a listener may still change
//   list         it is shown; detail is an Update
//
// It sends "return" when Back or Forward has changed the URL within one list, which opens or closes a message.
import { root } from "./dom.js";

/**
 * @typedef {object} Update
 * @property {boolean} returns the user has come by Back or Forward
 */

/**
 * @typedef {object} Check
 * @property {URL} url of the list; if a listener changes it, that one is fetched instead
 * @property {string} [queue] the name under which its columns are remembered
 * @property {boolean} returns the user has come by Back or Forward
 */

let shown = new AbortController();

addEventListener("beforelist", () => {
  shown.abort();
  shown = new AbortController();
});

/** Whether another list was asked for and is not shown yet. */
export const isUpdating = () => root.hasAttribute("data-updating");

/**
 * Calls start now, without an argument, and again for each list that replaces this one.
 * @param {(update?: Update) => unknown} start
 */
export function eachList(start) {
  addEventListener("list", (event) => start(/** @type {CustomEvent} */ (event).detail));
  start();
}

/**
 * Fetches something for the list that is shown. It throws an AbortError if another list has come meanwhile.
 * @param {string | URL} url
 * @param {RequestInit} [options]
 */
export async function fetchForList(url, options) {
  const { signal } = shown;
  const response = await fetch(url, { signal, ...options });
  const text = await response.text();
  signal.throwIfAborted();
  return { response, text };
}
