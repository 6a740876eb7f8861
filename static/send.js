// @ts-check
// Keeps the page Send a copy in step with its form: the server says where the copy would go, and what became of it.
// The fields stay as they are, so the focus and what is being typed survive each answer.
import { $, $$, on } from "./dom.js";

const typingMs = 400;

/** @type {HTMLFormElement} */
const form = $("#copy");
/** @type {HTMLButtonElement} */
const sendButton = $("#send");

let checking = new AbortController();
let timer = 0;
let isSending = false;
/** Whether the form has changed since its copy began to be sent. */
let isStale = false;

/**
 * @param {"check" | "send"} step
 * @param {AbortSignal} [signal]
 */
async function post(step, signal) {
  const body = new URLSearchParams(/** @type {any} */ (new FormData(form)));
  body.set("do", step);

  const response = await fetch(form.action, { method: "POST", body, signal, headers: { Accept: "text/html" } });
  const text = await response.text();
  const page = new DOMParser().parseFromString(text, "text/html");
  const isPlain = response.headers.get("Content-Type")?.startsWith("text/plain");
  const trouble = isPlain ? text : $("#refusal, .problem h1 + p", page)?.textContent;

  // After a restart, the link may lead to the same queue under another name. Its form has not seen the request.
  const isMoved = response.redirected && !new URL(response.url).searchParams.has("id");
  if (isMoved && $("#copy", page)) {
    form.action = response.url;
    return post(step, signal);
  }
  return { page, url: response.url, trouble: $("#copy", page) ? "" : trouble || `The server answers ${response.status}.` };
}

/**
 * @param {Document} page
 * @param {string} selector
 */
const take = (page, selector) => $(selector).replaceChildren(...$(selector, page).childNodes);

/** @param {Document} page */
function showReach(page) {
  const hadFocus = $("#reach").contains(document.activeElement);
  take(page, "#reach");
  take(page, "#summary");
  if (hadFocus) $("#reach [type=checkbox]")?.focus();

  const label = $("#send", page).textContent;
  const isAgain = sendButton.textContent.startsWith("Send again") && !label.startsWith("Send again");
  sendButton.textContent = isAgain ? label.replace("Send", "Send again") : label;

  // With the record of a failure, the message has other rows, and may have another body.
  const { shown } = $("#fields", page).dataset;
  if (shown === $("#fields").dataset.shown) return;

  const wasOnTick = document.activeElement?.matches("[name=failure]");
  $("#fields").dataset.shown = shown;
  take(page, "#fields");
  take(page, "#body-part");
  if (wasOnTick) $("[name=failure]").focus();
}

/**
 * Replaces the sentences of a part, and keeps its hidden fields.
 * @param {string} part
 * @param {string} text
 */
function say(part, text) {
  for (const line of $$(`${part} > p`)) line.remove();
  $(part).append(Object.assign(document.createElement("p"), { className: part === "#outcome" ? "lead" : "bad", textContent: text }));
}

function stopChecking() {
  clearTimeout(timer);
  checking.abort();
  checking = new AbortController();
}

function checkSoon(afterMs = typingMs) {
  stopChecking();
  isStale = true;
  if (isSending) return;

  const { signal } = checking;
  $("#reach").ariaBusy = "true";
  timer = setTimeout(async () => {
    const { page, trouble } = await post("check", signal).catch(() => ({ page: null, trouble: "headerglass cannot be reached." }));
    if (signal.aborted) return;

    $("#reach").ariaBusy = null;
    if (trouble || !page) say("#reach", `Where it goes is not known. ${trouble}`);
    else showReach(page);
  }, afterMs);
}

async function send() {
  stopChecking();
  isSending = true;
  isStale = false;
  sendButton.ariaDisabled = "true";
  say("#outcome", "Sending…");
  $("#main").scrollTo(0, 0); // the button stays in view below the result

  const noAnswer = "headerglass has not answered, so the copy may have been sent. Until it restarts, another click with the same form sends no second one.";
  const { page, url, trouble } = await post("send").catch(() => ({ page: null, url: "", trouble: noAnswer }));
  isSending = false;
  sendButton.ariaDisabled = null;
  $("#reach").ariaBusy = null;

  if (trouble || !page) {
    say("#outcome", trouble);
  } else {
    take(page, "#outcome");
    history.replaceState(history.state, "", url); // a reload shows this result, and sends nothing
    if (!isStale) showReach(page);
    else if ($("#send", page).textContent.startsWith("Send again")) sendButton.textContent = "Send again";
  }
  if (isStale) checkSoon(0);
}

on("submit", "#copy", (event) => {
  event.preventDefault();
  if (event.submitter !== sendButton) checkSoon(0);
  else if (!isSending) send();
});

// The result can be there before the second half of a double click, or the repeat of a held key.
on("click", "#send", (event) => event.detail > 1 && event.preventDefault());
on("keydown", "#send", (event) => event.repeat && event.key === "Enter" && event.preventDefault());

on("input", "#copy", (event) => {
  /** @type {HTMLInputElement} */
  const field = event.target;
  if ("original" in field.dataset) field.classList.toggle("changed", field.value !== field.dataset.original);

  // A check costs the broker a connection. A queue gets the copy whatever its headers say, so only a refusal may end.
  const mayMatter = $("[name=kind]").value !== "queue" || field.closest("#target, #properties") || $("#refusal") || $("#reach[aria-busy]");
  if (field.name === "failure") checkSoon(0);
  else if (mayMatter && field.name !== "body" && field.name !== "accept") checkSoon();
});

on("click", "#add-header", () => {
  const blank = $("#headers > .nojs");
  const row = blank.cloneNode(true);
  row.classList.remove("nojs");
  blank.before(row);
  $("input", row).focus();
});

on("click", ".added > button", (_, button) => {
  button.closest(".added").remove();
  $("#add-header").focus();
  checkSoon();
});

// Send again must not take the second half of a double click, which only this script can tell from a new one.
sendButton.classList.remove("again");
