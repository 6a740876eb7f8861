// @ts-check
// A browser does not show why a download has failed, so the page asks whether the open message is still there.
import { $ } from "./dom.js";

/**
 * Returns why the server does not have a message, or "" if it has. Asking for the file again would be a second
 * download in the audit log.
 * @param {string} link of the message
 */
async function failureOf(link) {
  const url = new URL(link, location.href);
  url.searchParams.set("view", "full"); // without the list
  try {
    const response = await fetch(url);
    const text = (await response.text()).trim();
    if (response.status < 400) return "";
    return response.headers.get("Content-Type")?.startsWith("text/plain") ? text : `The server's status is ${response.status}.`;
  } catch {
    return "headerglass cannot be reached.";
  }
}

export async function explainDownload() {
  const link = $("#link")?.dataset.link;
  const head = $("#inspector .message-head");
  $(".not-downloaded", head)?.remove();

  const reason = link && await failureOf(link);
  if (!reason) return;

  const note = Object.assign(document.createElement("p"), { className: "damage not-downloaded", role: "alert" });
  note.textContent = `Not downloaded: ${reason}`;
  $(".not-downloaded", head)?.remove(); // of a second click
  head.append(note);
}
