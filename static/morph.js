// @ts-check
// Updates a part of the page in place, so that the focus, a selection and open details survive.

/** The server sends no style, and the user decides what is open. */
const ownAttributes = ["open", "style"];
/** Links scroll to these ids, which pass from one element to another. */
const movingIDs = ["facet", "found"];

/**
 * Elements with one key stand for the same thing. Several of them are paired in their order.
 * @param {Element} element
 */
function keyOf(element) {
  const id = movingIDs.includes(element.id) ? "" : element.id;
  const line = element.getAttribute("data-name") ?? element.getAttribute("data-is");
  const field = element instanceof HTMLInputElement && `${element.type} ${element.name}`;
  return `${element.tagName} ${id || line || field || element.classList[0]}`;
}

/**
 * Makes an element look like another one, which it takes apart.
 * @param {Element} shown
 * @param {Element} wanted
 * @param {string} [leftAlone] a selector of the descendants that stay as they are
 */
export function morph(shown, wanted, leftAlone) {
  if ((leftAlone && shown.matches(leftAlone)) || shown.isEqualNode(wanted)) return;
  if (shown.tagName !== wanted.tagName) return shown.replaceWith(wanted);

  for (const name of new Set([...shown.getAttributeNames(), ...wanted.getAttributeNames()])) {
    const value = wanted.getAttribute(name);
    if (ownAttributes.includes(name) || value === shown.getAttribute(name)) continue;
    if (value === null) shown.removeAttribute(name);
    else shown.setAttribute(name, value);
  }
  morphChildren(shown, wanted, leftAlone);
}

/**
 * An element that moves loses its focus and its scroll position, so one moves only if the order has changed.
 * @param {Element} shown
 * @param {Element} wanted
 * @param {string} [leftAlone]
 */
function morphChildren(shown, wanted, leftAlone) {
  /** @type {Map<string, Element[]>} */
  const unpaired = new Map();
  for (const child of shown.children) unpaired.set(keyOf(child), [...(unpaired.get(keyOf(child)) ?? []), child]);
  /** @type {Map<Node, Element | undefined>} */
  const pairs = new Map([...wanted.children].map((child) => [child, unpaired.get(keyOf(child))?.shift()]));
  for (const gone of [...unpaired.values()].flat()) gone.remove();

  let next = shown.firstChild;
  for (const child of [...wanted.childNodes]) {
    const kept = pairs.get(child);
    while (kept && next && !(next instanceof Element)) next = removed(next);

    if (next instanceof Text && child instanceof Text) {
      if (next.data !== child.data) next.data = child.data;
      next = next.nextSibling;
    } else if (kept && kept === next) {
      next = next.nextSibling;
    } else {
      shown.insertBefore(kept ?? child, next);
    }
    if (kept) morph(kept, /** @type {Element} */ (child), leftAlone);
  }
  while (next) next = removed(next);
}

/**
 * Removes a node, and returns the one after it.
 * @param {ChildNode} node
 */
function removed(node) {
  const next = node.nextSibling;
  node.remove();
  return next;
}

/**
 * Renews the status and the situation without replacing a button, or taking the selection from a command.
 * @param {string} html the status, and after it the situation of a source without messages
 */
export function status(html) {
  const page = new DOMParser().parseFromString(html, "text/html");
  const shown = document.getElementById("broker");
  const wanted = page.getElementById("broker");
  if (!shown || !wanted) return;

  const shownInList = document.querySelector("#empty > .situation");
  const wantedInList = page.querySelector(".situation");
  if (shownInList && wantedInList) morph(shownInList, wantedInList);
  else shownInList?.remove();

  if (wantedInList && !shownInList) wanted.append(wantedInList); // the list still has rows that the source has dropped
  morph(shown, wanted);
}

export const controls = "a, button, summary";

/**
 * Says what a control does, without the counts in its label.
 * @param {Element | null | undefined} control
 */
export function purpose(control) {
  if (!control) return "";
  const form = control instanceof HTMLButtonElement && control.form;
  const sent = form ? `${form.getAttribute("action")} ${[...new FormData(form)]} ${control.value}` : "";
  return control.id || control.getAttribute("href") || sent + control.textContent?.replace(/[\d,]/g, "");
}

/**
 * Sorts the rows of a part as they are shown, with new rows last.
 * @param {Element} wanted
 * @param {Element} shown
 */
export function keepOrder(wanted, shown) {
  /** @param {Element} row */
  const key = (row) => purpose(row.querySelector(controls));
  const places = new Map([...shown.querySelectorAll("tbody tr")].map((row, i) => [key(row), i]));
  /** @param {Element} row */
  const place = (row) => places.get(key(row)) ?? Number.MAX_SAFE_INTEGER;

  for (const body of wanted.querySelectorAll("tbody")) body.append(...[...body.rows].sort((a, b) => place(a) - place(b)));
}
