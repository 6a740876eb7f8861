// @ts-check
// A plan can end while its page is open: a worker subscribes, its time is up, or another tab replaces it. The page then
// says so in place of its buttons. It does not load again, which would drop what was typed under "Change…".
import { $, $$ } from "./dom.js";

const pollMs = 2000;

/** @type {HTMLElement} */
const note = $("#plan-ended");

async function hasEnded() {
  try {
    const response = await fetch(note.dataset.url ?? "");
    return response.ok && (await response.json()).actions[0].stage === "ended";
  } catch {
    return false; // the server may come back with the plan
  }
}

async function poll() {
  if (document.hidden || !(await hasEnded())) {
    setTimeout(poll, pollMs);
    return;
  }

  for (const control of $$("#plan-ended ~ :not(#plan-again, #edited)")) control.remove();
  note.hidden = false;
}

setTimeout(poll, pollMs);
