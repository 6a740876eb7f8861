// @ts-check
// Knows whether the server answers, and writes the page's one notice while it does not. Whatever talks to the server
// reports its trouble here, and the page stays as it is until none is left. Two events go to the window:
//
//   outage     isLost has changed
//   reachable  the server answers a probe again, so whoever waits for a next attempt can make it now
import { $, root } from "./dom.js";

export const unreachable = "headerglass cannot be reached.";
const silent = "headerglass does not answer.";
const busy = "headerglass is busy.";

const probeLimitMs = 10000;
const patienceMs = 8000; // before the notice says that a request has no answer
const firstLimitMs = 20000;
const longestLimitMs = 80000; // the server gives up after a minute
const sendingMs = 1000; // a browser begins to send a form some time after it was asked to
const firstPauseMs = 500;
const longestPauseMs = 8000;

/** @type {Map<"probe" | "list" | "message" | "restart" | "feed", string>} */
const troubles = new Map();
/** What the notice says while nothing is wrong. */
let news = "";
let hasRefused = false;

export const isLost = () => root.hasAttribute("data-lost");
export const isUnreachable = () => troubles.has("probe");

function notice() {
  if (root.dataset.ended) return ""; // session.js has a notice with a link
  if (!troubles.size) return news;

  const reason = troubles.get("probe") ?? troubles.get("list") ?? troubles.get("message") ?? troubles.get("restart");
  let next = troubles.size === 1 && troubles.has("restart") ? "" : "The page keeps trying.";
  if (troubles.has("list")) next = "The page keeps trying, and then shows what you have asked for.";
  if (hasRefused) next = "The page keeps trying; repeat your click when this notice has gone.";
  return [reason, troubles.get("feed"), next].filter(Boolean).join(" ");
}

function draw() {
  hasRefused &&= troubles.size > 0;
  const text = notice();
  const line = $("#news");
  if (line.textContent !== text) line.textContent = text;
  line.hidden = !text;

  const wasLost = isLost();
  if (root.toggleAttribute("data-lost", troubles.size > 0 || Boolean(root.dataset.ended)) !== wasLost) dispatchEvent(new Event("outage"));
}

/**
 * @param {Parameters<typeof troubles.get>[0]} who
 * @param {string} trouble a sentence, or "" if it has ended
 */
export function report(who, trouble) {
  if (trouble) troubles.set(who, trouble);
  else troubles.delete(who);
  draw();
}

/** @param {string} text stays until the next list */
export function tellNews(text) {
  news = text;
  draw();
}

/**
 * Says why a response means an outage, or returns "". Every page of the server has a content security policy, so a 404 or
 * a 500 without one is that of a proxy that has lost the server.
 * @param {Response} response
 */
export function troubleOf({ status, headers }) {
  const isOwn = headers.has("Content-Security-Policy");
  if (status === 503 && isOwn) return busy;
  return status > 500 || (!isOwn && [404, 500].includes(status)) ? `headerglass cannot be reached: a proxy answers ${status}.` : "";
}

/**
 * Asks for the status of a route, and follows no redirect. Resolves to null if no response comes.
 * @param {string} route
 * @param {AbortSignal} signal
 */
const knock = (route, signal) => fetch(location.origin + $(".brand").pathname + route, { method: "HEAD", redirect: "manual", signal }).catch(() => null);

/** @param {Response | null} response to a knock */
const wantsLogin = (response) => response?.type === "opaqueredirect" || [401, 403].includes(response?.status ?? 0);

/** @type {Promise<boolean> | null} */
let probing = null;
/** A proxy may hide the probe's route, so its 404 is an outage only if the route has been served before. */
let isServed = false;
let isRefused = false;

/** Whether a proxy wants a login for the probe. Asking on and on might lock the user out. */
export const isProbeRefused = () => isRefused;

async function askServer() {
  const limit = new AbortController();
  const timer = setTimeout(() => limit.abort(), probeLimitMs);
  let isLeaving = false; // Firefox fails a request when another page begins to load
  addEventListener("beforeunload", () => (isLeaving = true), { signal: limit.signal });

  const response = await knock("healthz", limit.signal);
  let trouble = limit.signal.aborted ? silent : unreachable;
  if (response) trouble = response.status === 404 && !isServed ? "" : troubleOf(response);
  isServed ||= Boolean(response?.ok);
  isRefused = wantsLogin(response);
  clearTimeout(timer);
  limit.abort();
  if (isLeaving) return false;

  const isBack = isUnreachable() && !trouble;
  report("probe", trouble);
  if (isBack) dispatchEvent(new Event("reachable"));
  return !trouble;
}

/** Resolves to whether the server answers. A demand for a login is an answer. */
export const probe = () => (probing ??= askServer().finally(() => (probing = null)));

/**
 * Leaves the page, unless the browser would then show an error page. A refused step is not taken later, because the
 * user may have gone on reading, and it may confirm an action.
 *
 * The server is asked each time: it may have ended a moment ago, and a websocket can outlive a proxy's other routes.
 * @param {() => void} go
 */
export async function leave(go) {
  root.toggleAttribute("data-leaving", true);
  const answers = (isRefused && !isLost()) || (await probe());
  setTimeout(() => root.removeAttribute("data-leaving"), answers ? sendingMs : 0);
  if (answers) return go();

  hasRefused = true;
  draw();
}

/**
 * Reports a request that has no answer, and later gives it up. Returns the function that ends the wait.
 * @param {"list" | "message"} who
 * @param {() => void} giveUp
 */
export function awaitAnswer(who, giveUp, limitMs = firstLimitMs) {
  const timers = [setTimeout(() => report(who, silent), patienceMs), setTimeout(giveUp, limitMs)];
  return () => timers.forEach(clearTimeout);
}

/**
 * Returns a controller that aborts with a signal, and when the server has just come back.
 * @param {AbortSignal} signal
 */
function interruptible(signal) {
  const step = new AbortController();
  const until = { signal: step.signal };
  signal.addEventListener("abort", () => step.abort(), until);
  addEventListener("reachable", () => step.abort(), until);
  return step;
}

/**
 * Fetches the page of a list until the server answers. The caller ends the trouble "list".
 * @param {string} url
 * @param {AbortSignal} signal
 * @returns {Promise<{response: Response, text: string} | null>} null if the way leads to signing in
 */
export async function fetchUntilAnswered(url, signal) {
  let limitMs = firstLimitMs;
  for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(2 * pauseMs, longestPauseMs)) {
    const attempt = interruptible(signal);
    const stopWaiting = awaitAnswer("list", () => attempt.abort(), limitMs);
    let trouble = unreachable;
    try {
      const response = await fetch(url, { headers: { Accept: "text/html" }, signal: attempt.signal });
      const text = await response.text();
      trouble = troubleOf(response);
      if (!trouble) return { response, text };
    } catch {
      // A redirect to a login on another site fails just as a dead connection does. This route has no redirect of its own.
      if (wantsLogin(await knock("api/status", attempt.signal))) return null;
      if (attempt.signal.aborted) {
        trouble = silent;
        limitMs = Math.min(2 * limitMs, longestLimitMs); // or a slow link would never get its page
      }
    } finally {
      stopWaiting();
      attempt.abort();
    }
    signal.throwIfAborted();
    report("list", trouble);

    const pause = interruptible(signal);
    setTimeout(() => pause.abort(), pauseMs);
    await new Promise((resolve) => (pause.signal.onabort = resolve));
    signal.throwIfAborted();
  }
}

addEventListener("list", () => tellNews(""));
addEventListener("session", draw);
