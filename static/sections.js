// @ts-check
// On a page without a queue of its own, such as Queues or Compare, the sections lead back to the queue that was shown
// last, with its filter and columns.
import { lastSections } from "./place.js";

const links = lastSections();
const open = document.getElementById("open-sources")?.getAttribute("value")?.split(" ") || [];
const source = links.messages?.match(/\/s\/([^/?]+)\/(?:\?|$)/)?.[1];

function leadBack() {
  for (const [id, href] of Object.entries(links)) document.getElementById(id)?.setAttribute("href", href);
}

/**
 * Puts a name into the top bar in the parts that the server gives it, so that a long one keeps its end.
 * @param {Element} chosen
 * @param {string} name
 */
function rename(chosen, name) {
  const cut = name.length > 20 ? name.length - 12 : 0;
  const start = Object.assign(document.createElement("span"), { className: "start", textContent: name.slice(0, cut) });
  chosen.replaceChildren(cut ? start : "", name.slice(cut));
}

if (links.messages && (!source || source === "~all" || open.includes(source))) {
  const path = /** @type {HTMLAnchorElement} */ (document.getElementById("messages")).pathname;
  const back = document.querySelector("a.back");
  const leadsToList = back instanceof HTMLAnchorElement && back.pathname === path && !/[?&]cause=/.test(back.search);
  if (leadsToList) back.href = links.messages;

  const chosen = document.querySelector(".picker summary .chosen");
  const entry = [...document.querySelectorAll(".picker nav a")].find((link) => link.getAttribute("href")?.includes(`/s/${source}/`));
  if (chosen && source && source !== "~all") rename(chosen, entry?.textContent ?? source);

  leadBack();
  // A page that keeps itself current puts the server's links back.
  for (const type of ["pointerover", "focusin", "click"]) document.addEventListener(type, leadBack, true);
}
