// @ts-check
// While the fields under "Change…" differ from the plan, the only way on is to plan again. The server refuses such a
// confirmation anyway; this shows it before the click.
import { $, $$, announce, on } from "./dom.js";

/** @type {HTMLButtonElement} */
const planAgain = $("#plan-again");
/** @type {HTMLElement} */
const note = $("#edited");

/** @param {HTMLInputElement} field */
function isEdited(field) {
  const value = field.type === "checkbox" && !field.checked ? "" : field.value;
  return value !== field.dataset.planned;
}

function draw() {
  const edited = $$("#change [data-planned]").some(isEdited);
  if (edited && note.hidden) announce(note.textContent);
  note.hidden = !edited;
  planAgain.classList.toggle("go", edited);

  // An offer of another plan repeats this plan's options, so it would drop the changes too.
  for (const control of $$("main button:not(#plan-again, [value=stop], [value=restore]), [name=count]")) control.disabled = edited;
}

on("input", "#change", draw);
on("keydown", "#change input", (event) => {
  if (event.key !== "Enter" || event.isComposing) return;

  event.preventDefault(); // in a delete, it would press the button that confirms
  planAgain.click();
});
on("click", "#change summary", () => requestAnimationFrame(() => $("#step").scrollIntoView({ block: "nearest" })));

// A browser may restore the fields after Back or a reload, without an input event.
addEventListener("pageshow", () => setTimeout(draw));
draw();

// Autofocus scrolls only as far as the page has been parsed, which can be without the buttons below a refusal.
if ($(".next-step").contains(document.activeElement)) $("#refusal")?.scrollIntoView({ block: "nearest" });
