// @ts-check
// A browser does not show why a download has failed, so the page asks for the reason.
import { $ } from "./dom.js";

/**
 * Returns why the server refuses a file, or "" if it does not. A GET would be a second download in the audit log.
 * @param {string} url
 */
async function failureOf(url) {
  try {
    const response = await fetch(url, { method: "HEAD" });
    if (response.status < 400) return "";
    return decodeURIComponent(response.headers.get("Headerglass-Reason") ?? "") || `The server's status is ${response.status}.`;
  } catch {
    return "headerglass cannot be reached.";
  }
}

/** @param {string} url of the file */
export async function explainDownload(url) {
  const head = $("#inspector .message-head");
  $(".not-downloaded", head)?.remove();

  const reason = await failureOf(url);
  if (!reason) return;

  const note = Object.assign(document.createElement("p"), { className: "damage not-downloaded", role: "alert" });
  note.textContent = `Not downloaded: ${reason}`;
  $(".not-downloaded", head)?.remove(); // of a second click
  head.append(note);
}
