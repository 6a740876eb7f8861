// @ts-check
// A queue that is read only on request would leave the result of a redrive behind. Where the server has found that
// another read harms nobody, this presses its Refresh.
import { $ } from "./dom.js";

const tickMs = 1000;

setInterval(() => {
  /** @type {HTMLFormElement | null} */
  const form = $("#result [data-automatic] form");
  if (!form || document.hidden) return;

  form.parentElement?.removeAttribute("data-automatic"); // until the next version of the page asks again
  const body = new URLSearchParams([...new FormData(form)].map(([name, value]) => [name, String(value)]));
  fetch(form.action, { method: "POST", body, redirect: "manual" }).catch(() => {}); // the button stays
}, tickMs);
