// @ts-check
// A link has the state of the list that is shown. If another list is on its way, following the link would undo that
// change. So the link decides only the parameters that it changes, and the others come from the pending request.
import { $ } from "./dom.js";

const filter = ["q", "filter", "and", "typed", "was", "damaged", "click", "min", "max"];
const cursor = ["before", "after"];
/** A change to one of these groups leads to the first page. */
const selecting = [filter, ["from", "to", "last", "time"], ["sort"], ["left"]];
const ofSidebar = [["among", "contain", "top"], ["find"], ["sidebar"], ["bodyfields"]];
const sets = ["facet", "cols"];

/**
 * @param {URL} link is changed
 * @param {URL} pending
 * @returns {boolean} whether the link has a filter of its own, which has replaced that of pending
 */
export function combine(link, pending) {
  // The server's links spell the state as data-page does, and those of scripts as the location does.
  const shown = [$("#live").dataset.page, location.href].map((href) => new URL(href, location.href).searchParams);
  const own = link.searchParams;

  /** @param {string[]} group */
  const isUnchanged = (group) => shown.some((state) => group.every((name) => String(own.getAll(name)) === String(state.getAll(name))));
  /** @param {string} name @param {string[]} values */
  const set = (name, values) => {
    own.delete(name);
    for (const value of values) own.append(name, value);
  };

  const replacesFilter = !isUnchanged(filter);
  const groups = [...selecting, ...ofSidebar, ...(selecting.every(isUnchanged) ? [cursor] : [])];
  for (const name of groups.filter(isUnchanged).flat()) set(name, pending.searchParams.getAll(name));

  for (const name of sets) {
    const before = shown[0].getAll(name);
    const kept = pending.searchParams.getAll(name).filter((value) => own.getAll(name).includes(value) || !before.includes(value));
    const added = own.getAll(name).filter((value) => !before.includes(value));
    set(name, [...new Set([...kept, ...added])]);
  }

  link.search ||= "view=list"; // the bare URL may lead to Failures
  return replacesFilter;
}
