// @ts-check
// Headers, properties and body are sections of one view. The one at the top of the pane is the message's tab: it is
// underlined, the URL names it, and the next message opens there.
import { $, $$ } from "./dom.js";

const pane = /** @type {HTMLElement} */ ($("#inspector"));

/** @returns {string} */
const currentTab = () => $("#inspector article")?.dataset.shows;

/** Whether the sections are shown, and not a tab such as Raw. */
export const showsSections = () => Boolean($("#inspector [data-section][aria-current]"));

/**
 * Returns the current section, unless that is the headers, which begin with the message.
 * @returns {HTMLElement | null}
 */
export const currentSection = () => $(`#inspector article > #${currentTab()}`);

/**
 * How far the pane is scrolled beyond the start of a section.
 * @param {HTMLElement | null} section
 */
export function scrolledIn(section = currentSection()) {
  const start = section ? section.offsetTop - parseFloat(getComputedStyle(section).scrollMarginTop) : 0;
  return (pane?.scrollTop ?? 0) - start;
}

export function tabAtTop() {
  if (!showsSections()) return currentTab();

  const rounding = 2;
  return $$("#properties, #body").findLast((section) => scrolledIn(section) > -rounding)?.id ?? "headers";
}

/** @param {number} offset from the start of the current section; it is ignored if the section is shorter */
export function scrollToSection(offset) {
  pane.scrollTop = 0;
  currentSection()?.scrollIntoView();

  const start = pane.scrollTop;
  pane.scrollTop += offset;
  if (offset && tabAtTop() !== currentTab()) pane.scrollTop = start;
}

/**
 * @param {string} href of the open message or a neighbour
 * @returns {string} the same on the current tab
 */
export function onCurrentTab(href) {
  const url = new URL(href, location.href);
  url.hash = "";
  url.searchParams.delete("body");
  if (currentTab() === "headers") url.searchParams.delete("tab");
  else url.searchParams.set("tab", currentTab());
  return url.href;
}

/**
 * Makes a tab the current one without asking the server.
 * @param {string} name
 */
export function markTab(name) {
  $("#inspector article").dataset.shows = name;
  for (const tab of $$(".panetabs a")) tab.ariaCurrent = tab.dataset.pane === name ? "true" : null;

  for (const link of $$("#inspector :is(#full, .title a[rel], .col)")) {
    link.href = onCurrentTab(link.href);
    if (link.rel) link.dataset.inPlace = link.href;
  }
}
