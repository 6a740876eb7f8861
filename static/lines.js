// @ts-check
// Identifies the lines of the sidebar from one list to the next.

/**
 * A name's line has its operand, and a value's its condition. A value that is too long for one has only its text.
 * @param {Element | null | undefined} line
 */
export const idOf = (line) => line?.getAttribute("data-name") ?? (line?.getAttribute("data-is") || line?.querySelector("bdi")?.textContent || "");

/**
 * Returns the line of the name that an element belongs to.
 * @param {Element | null | undefined} element
 * @returns {HTMLElement | null}
 */
export const nameLineOf = (element) => element?.closest("li[data-name]") ?? null;

/**
 * @param {string} id
 * @param {ParentNode} within
 * @returns {HTMLElement | undefined}
 */
export function findLine(id, within) {
  return [...within.querySelectorAll("li")].find((line) => idOf(line) === id);
}

/**
 * Returns the values, fields and notes of a name's line, which are apart from its types and its form.
 * @param {Element | null | undefined} name
 */
export const valuesOf = (name) => name?.querySelector(":scope > .facet > .values") ?? null;
