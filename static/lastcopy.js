// A message that is open here and no longer kept by the explorer: what this tab has of it.
import { $, tell } from "./dom.js";
import { requestedTab, shownBytes } from "./inspect.js";
import { markTab, scrollToSection } from "./message-sections.js";

function file(name, content) {
  const link = document.createElement("a");
  Object.assign(link, { href: URL.createObjectURL(new Blob([content])), download: name, textContent: name });
  return link;
}

/** Switches to a tab without the server, if the page has its content. */
function showTab(article, tab) {
  const parts = { headers: "#tree", raw: "#hex", body: "#body", properties: "#properties" };
  const part = parts[tab?.dataset.pane];
  if (!part || !article.contains(tab) || !$(part, article)) return;

  markTab(tab.dataset.pane);
  scrollToSection(0);
}

/** Says so above the message, with files of what is shown. */
export function keep(article) {
  showTab(article, requestedTab);
  if ($(".lastcopy", article)) return;
  const seq = article.dataset.seq.replace(/.*\//, "");
  const bytes = shownBytes();
  const whole = bytes.length > 3 && new DataView(bytes.buffer).getUint32(0) + 4 === bytes.length;
  const note = document.createElement("p");
  note.className = "lastcopy";
  note.append("Evicted: only this tab still has the message. Save it: ", file(`message-${seq}.txt`, article.innerText));
  if (bytes.length) note.append(", ", file(`headers-${seq}${whole ? "" : "-part"}.bin`, bytes));
  article.prepend(note);
  tell("Evicted: only this tab still has the message");
}
