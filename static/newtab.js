// @ts-check
// A whole row opens in a new tab as a link does. Stretching its link over the row would need no script, but then the
// cells would lose their tooltips, and their text could not be selected.
import { on } from "./dom.js";

const mainButton = 0;
const middleButton = 1;

/**
 * @param {MouseEvent} event
 * @param {HTMLElement} row
 */
function openInNewTab(event, row) {
  const wantsTab = event.button === middleButton || (event.button === mainButton && (event.ctrlKey || event.metaKey));
  if (!wantsTab || /** @type {Element} */ (event.target).closest("a, .pick")) return;

  event.preventDefault(); // on mousedown, a browser would start to scroll or select the cell
  if (event.type !== "mousedown") window.open(row.querySelector("a")?.href, "_blank", "noopener");
}

for (const type of ["mousedown", "click", "auxclick"]) on(type, "#rows tr[data-seq]", openInNewTab);
