// @ts-check
// Updates a part of the page in place, so that the focus, a selection and open details survive.

/**
 * Makes a node look like another one.
 * @param {ChildNode} shown
 * @param {Node} wanted
 */
export function morph(shown, wanted) {
  if (shown.isEqualNode(wanted)) return;
  if (!(shown instanceof Element && wanted instanceof Element) || shown.tagName !== wanted.tagName) {
    shown.replaceWith(wanted.cloneNode(true));
    return;
  }

  for (const name of new Set([...shown.getAttributeNames(), ...wanted.getAttributeNames()])) {
    const value = wanted.getAttribute(name);
    if (name === "open" || value === shown.getAttribute(name)) continue;
    if (value === null) shown.removeAttribute(name);
    else shown.setAttribute(name, value);
  }

  if (shown.id === "broker") alignByID(shown, wanted);

  const children = [...shown.childNodes];
  wanted.childNodes.forEach((child, i) => (children[i] ? morph(children[i], child) : shown.append(child.cloneNode(true))));
  for (const extra of children.slice(wanted.childNodes.length)) extra.remove();
}

/**
 * Gives each child that has an id its wanted index, without moving it. Children are matched by index, so a banner
 * would otherwise be rebuilt, closed and without the focus, whenever a button before it comes or goes.
 * @param {Element} shown
 * @param {Element} wanted
 */
function alignByID(shown, wanted) {
  for (const child of wanted.children) {
    const kept = child.id && shown.children.namedItem(child.id);
    if (!kept) continue;

    let surplus = [...shown.childNodes].indexOf(kept) - [...wanted.childNodes].indexOf(child);
    for (; surplus > 0; surplus--) kept.previousSibling?.remove();
    for (; surplus < 0; surplus++) kept.before("");
  }
}

/**
 * Renews the status without taking the focus from it, or the selection from one of its commands.
 * @param {string} html
 */
export function status(html) {
  if (document.activeElement?.closest("#broker form")) return; // Enter would press what has taken this button's place

  const page = new DOMParser().parseFromString(html, "text/html");

  const shown = document.getElementById("broker");
  const wanted = page.getElementById("broker");
  if (shown && wanted) morph(shown, wanted);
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
