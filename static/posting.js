// @ts-check
// Sends the form of a link on the way to its URL. That is how leaving a plan releases its queue.
import { isPlainClick } from "./clicks.js";
import { on } from "./dom.js";

const then = Object.assign(document.createElement("input"), { type: "hidden", name: "then" });

on("click", "a[data-form]", (event, link) => {
  if (!isPlainClick(event)) return;

  event.preventDefault();
  const form = /** @type {HTMLFormElement} */ (document.getElementById(link.dataset.form));
  then.value = link.href;
  form.append(then);
  form.requestSubmit();
});
