// Finds the controls on the page, and sorts them into kinds.

/**
 * @typedef {object} Control
 * @property {any} element
 * @property {string} role link, button, menu, field, choice or key
 * @property {string} label
 * @property {string} title
 * @property {string} kind
 * @property {string} family its kind, wherever it is on whichever page
 * @property {string} [key]
 * @property {Expectation} expectation
 */

const controlSelector = "a[href], button, summary, select, textarea, input:not([type=hidden], [type=file])";
const regionSelector = "[popover], details.range, #rows, thead, .facet, #tree, .props, nav[aria-label], " +
  "section[aria-label], aside[aria-label], [role=region], header.top, main";

/** The tour does not go on from these pages. The tests of actions press their controls. */
const lastPages = ["actions", "api"];

/** @param {any} element */
function roleOf(element) {
  if (element.matches("a")) return "link";
  if (element.matches("summary")) return "menu";
  if (element.matches("button")) return "button";
  return element.matches("select, [type=radio], [type=checkbox]") ? "choice" : "field";
}

/** @param {any} element */
function labelOf(element) {
  const label = element.labels?.[0]?.cloneNode(true);
  if (label) $("select, textarea", label)?.remove();
  return element.ariaLabel ?? textOf(label ?? element);
}

/**
 * The label without the messages' own words, so that the links of two values are of one kind.
 * @param {any} element
 * @param {string} label
 */
function patternOf(element, label) {
  const data = $$("bdi, time, .mono", element).map(textOf);
  return data.reduce((pattern, text) => pattern.replace(text, "…"), label).replace(/\d[\d,.:]*/g, "N").replace(/(N \w+)s\b/g, "$1");
}

/** @param {Element} element */
function regionOf(element) {
  const region = (element.matches("summary") ? element.parentElement?.parentElement : element)?.closest(regionSelector);
  return (region?.id || region?.ariaLabel || region?.className || region?.localName || "page").replace(/\d+/g, "N");
}

/**
 * @param {any} element
 * @param {string} [key]
 * @returns {Control}
 */
function describe(element, key) {
  const role = key ? "key" : roleOf(element);
  const label = key ? textOf(element.lastElementChild) : labelOf(element);
  const title = element.getAttribute("title") ?? "";
  const expectation = expectationOf({ element, role, label, title });

  // The top bar and the list are the same on every page that has them.
  const isShared = key || element.closest("header.top, [popover], .bar, #keys, #list") || !element.closest("main, #cause");
  const page = expectation.onEachPage || !isShared ? pageName() : "";
  const name = (expectation.name ?? patternOf(element, label)) + (expectation.variant?.() ?? "");
  const kind = [page, key ? JSON.stringify(key) : regionOf(element), role, name].filter(Boolean).join(" › ");
  const family = expectation.family ?? name;
  return { element, role, label, title, key, expectation, kind, family };
}

/** @param {Element} popover */
const openerOf = (popover) => $$(`[popovertarget="${popover.id}"]`).find((button) => !popover.contains(button) && isOffered(button));

/**
 * Whether a control is shown, or would be after opening a menu or pointing at its row.
 * @param {any} element
 * @returns {boolean}
 */
function isOffered(element) {
  if (element.disabled || element.closest("[hidden], [inert]") || element.target === "_blank") return false;
  for (let part = element; part && !part.checkVisibility(); part = part.parentElement) {
    if (part.matches("[popover]")) return Boolean(openerOf(part));
    const showsOnHover = part.matches(".verbs, .rowtools") && !$(":scope > .has > .flag", part.parentElement);
    if (getComputedStyle(part).display === "none" && !showsOnHover) return false;
  }
  return true;
}

/** @returns {Control[]} */
function allControls() {
  const keys = $$("[data-keys]").flatMap((row) => row.dataset.keys.split("\n").map((key) => describe(row, key)));
  const ours = $$(controlSelector).filter((element) => !element.matches("a") || new URL(element.getAttribute("href"), location.href).origin === location.origin);
  return [...ours.map((element) => describe(element)), ...keys];
}

/**
 * A control that is already in effect has nothing to do, and a key needs something to act on.
 * @param {Control} control
 */
function isPressable({ element, role, expectation }) {
  if (role === "key") return (expectation.pages ?? ["message"]).includes(pageName()) && Boolean($("#rows a") || !expectation.needs);
  return !element.matches("[aria-current=true], :checked") && (expectation.fits?.(element) ?? true) && isOffered(element);
}

/**
 * @param {(control: Control) => unknown} wanted
 * @param {Control[]} [among]
 */
const firstControl = (wanted, among = allControls()) => among.find((control) => wanted(control) && isPressable(control));

/** Lists the kinds on the page, for the tour. */
function found() {
  if (lastPages.includes(pageName())) return [];

  const all = allControls();
  const kinds = new Map();
  for (const control of all) if (!kinds.has(control.kind) && isPressable(control)) kinds.set(control.kind, control);

  return [...kinds.values()].flatMap(({ kind, family, role, element, expectation }) => {
    const needs = ((role === "key" && expectation.needs) || []).map((name) => firstControl((other) => other.expectation.name === name, all)?.kind);
    const changesBroker = role !== "key" && element.form?.method === "post";
    const inEachTour = Boolean(expectation.inEachTour);
    const inContent = Boolean(element.closest("main"));
    const turn = expectation.turn ?? Number(changesBroker);
    return needs.includes(undefined) ? [] : { kind, family, needs, inEachTour, inContent, turn, page: pageName() };
  });
}
