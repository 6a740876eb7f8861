// @ts-check
// Notices an outage on a page that has no live feed, and the end of one on every page. Meanwhile it keeps links and
// forms from leading to the browser's error page.
import { isPlainClick } from "./clicks.js";
import { $ } from "./dom.js";
import { fetchForList, isUpdating } from "./listevents.js";
import { isLost, isProbeRefused, leave, probe, report, troubleOf } from "./outage.js";
import { noteRestart } from "./place.js";

const pulseMs = 2000;

const hasFeed = () => Boolean($("#rows") && $("#live[data-url]"));

function beat() {
  if (!document.hidden && (isLost() || !hasFeed())) probe();
}

/** A list without a feed is not told of a restart. It is loaded again once the new run has read its messages. */
async function followRestart() {
  if (!$("#rows") || hasFeed() || isUpdating()) return report("restart", "");

  const feed = $("#live").dataset;
  const firstPage = new URL(feed.page, location.origin);
  firstPage.search ||= "view=list"; // the bare URL may lead to Failures
  const answer = await fetchForList(firstPage).catch(() => null);
  if (!answer || answer.response.status === 401) return report("restart", "");

  const next = $("#live", new DOMParser().parseFromString(answer.text, "text/html"))?.dataset;
  if (next?.run === feed.run) return report("restart", "");

  const trouble = troubleOf(answer.response);
  if (trouble || (next && "loading" in next)) {
    report("restart", trouble || "headerglass has restarted, and is reading the messages again.");
    setTimeout(followRestart, pulseMs);
    return;
  }

  noteRestart();
  location.reload();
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
addEventListener("reachable", followRestart);

// Other scripts would take a POST for sent, so it is held first. Of the rest, only what none of them has taken is held.
addEventListener("submit", (event) => /** @type {Element} */ (event.target).matches("[method=post]") && holdForm(event), { capture: true });
addEventListener("submit", holdForm);
addEventListener("click", holdLink);
