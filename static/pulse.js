// @ts-check
// Notices an outage on a page that has no live feed, and the end of one on every page. Meanwhile it keeps links and
// forms from leading to the browser's error page.
import { isPlainClick } from "./clicks.js";
import { $ } from "./dom.js";
import { isLost, isProbeRefused, leave, probe } from "./outage.js";

const pulseMs = 2000;

const hasFeed = () => Boolean($("#rows"));

function beat() {
  if (!document.hidden && (isLost() || !hasFeed())) probe();
}

/** @param {MouseEvent} event */
function holdLink(event) {
  const link = /** @type {Element} */ (event.target).closest?.("a[href]:not([href^='#'], [download], [target])");
  if (!(link instanceof HTMLAnchorElement) || link.origin !== location.origin || !isPlainClick(event)) return;

  event.preventDefault();
  const { href } = link;
  leave(() => location.assign(href));
}

let isResending = false;

/** @param {SubmitEvent} event */
function holdForm(event) {
  if (isResending || event.defaultPrevented) return;

  event.preventDefault();
  event.stopImmediatePropagation();
  leave(() => {
    const form = /** @type {HTMLFormElement} */ (event.target);
    if (!form.isConnected) document.body.append(Object.assign(form, { hidden: true })); // the feed has replaced it meanwhile

    isResending = true;
    form.requestSubmit(event.submitter);
    isResending = false;
  });
}

setInterval(() => isProbeRefused() || beat(), pulseMs);
document.addEventListener("visibilitychange", beat);
addEventListener("outage", beat);

// Other scripts would take a POST for sent, so it is held first. Of the rest, only what none of them has taken is held.
addEventListener("submit", (event) => /** @type {Element} */ (event.target).matches("[method=post]") && holdForm(event), { capture: true });
addEventListener("submit", holdForm);
addEventListener("click", holdLink);
