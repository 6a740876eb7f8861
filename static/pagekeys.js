// @ts-check
// PageUp and PageDown scroll the open message. The focus stays outside it, so that the arrows still step through the list.
import { $ } from "./dom.js";

/** So many pixels of one page are also on the next. */
const overlap = 40;

const pane = /** @type {HTMLElement} */ ($("#inspector"));

/** @param {KeyboardEvent} event */
function turnPage(event) {
  const direction = { PageUp: -1, PageDown: 1 }[event.key];
  if (!direction || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;

  const head = $("#inspector .message-head");
  const scrollsItself = /** @type {Element} */ (event.target).closest("#inspector, select, textarea, .sheet") || $(":popover-open");
  if (!head || scrollsItself || pane.scrollHeight === pane.clientHeight) return;

  event.preventDefault();
  pane.scrollTop += direction * (pane.clientHeight - head.offsetHeight - overlap);
}

document.addEventListener("keydown", turnPage);
