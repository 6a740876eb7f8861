// @ts-check
// The list of causes comes at once. This fetches it again with its trends and explanations.

/**
 * Replaces the list, and keeps the focus on the same cause.
 * @param {HTMLElement} list
 */
async function explain(list) {
  list.ariaBusy = "true";
  const answer = await fetch(list.dataset.explained ?? "").catch(() => null);
  const page = new DOMParser().parseFromString(answer?.ok ? await answer.text() : "", "text/html");
  const explained = page.getElementById(list.id);
  // Rows that move between a press and its release would lose the click.
  while (list.matches(":active")) await new Promise((resume) => setTimeout(resume, 100));
  list.ariaBusy = null;
  if (!explained) return;
  const focused = list.querySelector("a:focus")?.getAttribute("href");
  list.replaceWith(explained);
  for (const link of explained.querySelectorAll("a")) if (link.getAttribute("href") === focused) link.focus();
  for (const part of [".page-head .titles", ".failures .aside"]) {
    const newer = page.querySelector(part);
    if (newer && !document.querySelector(`${part}:focus-within`)) document.querySelector(part)?.replaceWith(newer);
  }
}

const unexplained = document.querySelector("[data-explained]");
if (unexplained instanceof HTMLElement) explain(unexplained);
