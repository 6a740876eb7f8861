// @ts-check
// A search box shows the filter that is applied, unless it is marked as holding a draft.
import { $, $$, on } from "./dom.js";
import { showList } from "./update.js";

const boxes = ".q input[type=search]";

/** @param {HTMLInputElement} box */
export const markDraft = (box) => box.form?.classList.toggle("draft", box.value !== box.defaultValue);

/** @param {HTMLInputElement} box */
function revert(box) {
  box.value = box.defaultValue;
  markDraft(box);
}

/**
 * Shows the same page without what a box has applied.
 * @param {HTMLInputElement} box
 */
function clear(box) {
  const url = new URL(location.href);
  const ofFilter = ["q", "filter", "and", "damaged", "steps", "before", "after", "typed", "was"];
  for (const name of box.name === "q" ? ofFilter : [box.name]) url.searchParams.delete(name);
  if (!url.search && url.pathname.endsWith("/")) url.search = "view=list"; // the bare URL may lead to Failures
  url.hash = "";
  showList(url, box.form ?? undefined);
}

on("input", boxes, (_, box) => markDraft(box));

on("click", "#q-clear", (event) => {
  event.preventDefault();
  const box = $("#q");
  if (box.defaultValue) clear(box);
  else revert(box);
});

// The searches of the sidebar show their hits while they are typed, so the URL must follow when one is emptied.
on("input", "input[type=search]", (event, box) => {
  if (box.value || !box.defaultValue) return;

  if (box.closest("#keys")) box.form.requestSubmit();
  else if (!event.inputType) clear(box); // the browser's × is the only input that has no inputType
});

// Chromium would empty the box. The list of completions, if it is open, takes this key first.
on("keydown", boxes, (event, box) => {
  if (event.key !== "Escape" || event.isComposing) return;
  event.preventDefault();
  revert(box);
  box.blur();
});

// An empty box would suggest that no filter is applied, so its text is restored unless the user is about to submit it.
on("focusout", boxes, (event, box) => {
  if (!box.value && document.hasFocus() && !event.relatedTarget?.closest(".q, .range") && !box.form.matches(":hover")) revert(box);
});

addEventListener("list", () => $$(boxes).forEach(markDraft));
addEventListener("pageshow", (event) => event.persisted && $$(boxes).forEach(revert));
