// @ts-check
// Copies a value itself, not the escaped or truncated text that shows it.
import { $, count, tell } from "./dom.js";

/** @type {Record<number, string>} Why the server has not sent a text, by its status. */
const refusals = { 409: "the queue was read anew. Load the page again.", 410: "the message is no longer stored", 422: "it is not UTF-8 text. The download has its bytes." };

/**
 * Reverses the escapes that make invisible characters visible.
 * @param {string} text
 */
function unescaped(text) {
  /** @type {Record<string, string>} */
  const letters = { n: "\n", r: "\r", t: "\t" };
  return text.replace(/\\(?:([nrt])|[xuU]([0-9a-f]+))/g,
    (_, letter, digits) => letters[letter] ?? String.fromCodePoint(parseInt(digits, 16)));
}

/**
 * Returns the text that a node shows, or the hex digits of a dump.
 * @param {Node} node
 * @returns {string}
 */
function textOf(node) {
  const shown = node.textContent ?? "";
  if (!(node instanceof Element)) return shown;
  if (node.matches(".e")) return unescaped(shown);
  if (node.matches(".empty-value, .rowtools, .inner-json")) return "";
  if (node.matches(".dump")) {
    return [...shown.matchAll(/^(?:[0-9a-f]{4,} {2})?((?:[0-9a-f]{2} ?)+)/gm)].map((m) => m[1].trim()).join(" ");
  }
  return [...node.childNodes].map(textOf).join("");
}

/**
 * Copies at once, and without navigator.clipboard, which only pages from this machine or over TLS have.
 * @param {string} text
 */
export function copiedByCommand(text) {
  const focused = /** @type {HTMLElement | null} */ (document.activeElement);
  const box = Object.assign(document.createElement("textarea"), { className: "vh", value: " " }); // Safari wants a selection
  box.addEventListener("copy", (event) => {
    event.preventDefault();
    event.clipboardData?.setData("text/plain", text); // as the box's value, it would lose each \r
  });
  document.body.append(box);
  box.select();
  const isCopied = document.execCommand("copy");
  box.remove();
  focused?.focus({ preventScroll: true });
  return isCopied;
}

/**
 * Copies a text, and says how that went. Call it within the click or key press, as Safari allows no copy afterwards.
 * @param {string | Promise<string>} text
 * @param {string} what
 */
export async function copy(text, what) {
  const write = async () => {
    if (typeof text === "string" || !navigator.clipboard?.write) return navigator.clipboard.writeText(await text);
    const blob = text.then((arrived) => new Blob([arrived], { type: "text/plain" }));
    return Promise.all([blob, navigator.clipboard.write([new ClipboardItem({ "text/plain": blob })])]);
  };
  const failure = await write()
    .then(() => "", async () => (copiedByCommand(await text) ? "" : "the browser did not allow it"))
    .catch((error) => refusals[error.cause] ?? "headerglass did not send it");
  tell(failure ? `Not copied: ${failure}` : `${what} copied`);
}

/**
 * Returns a part of the open message that is not all on the page.
 * @param {string} url
 */
async function fetched(url) {
  if (!navigator.clipboard) {
    // copiedByCommand cannot wait for a text, so the click waits.
    const request = new XMLHttpRequest();
    request.open("GET", url, false);
    request.send();
    if (request.status !== 200) throw new Error("not sent", { cause: request.status });
    return request.responseText;
  }
  const response = await fetch(url);
  if (!response.ok) throw new Error("not sent", { cause: response.status });
  return new TextDecoder("utf-8", { ignoreBOM: true }).decode(await response.arrayBuffer());
}

/**
 * Copies what a Copy button stands for.
 * @param {HTMLElement} button
 */
export function copyPart(button) {
  const row = button.closest("tr");
  const shown = row
    ? row.querySelector(".whole > .v") ?? row.querySelector(".value > .v, .line > .v")
    : button.closest(".bodypane, .inside")?.querySelector(".content");
  const { url, what = "Value" } = button.dataset;
  const text = url ? fetched(url) : button.dataset.text ?? (shown ? textOf(shown) : null);

  if (text !== null) copy(text, row?.matches(".dam") ? `${what} up to the damage` : what);
}

/**
 * Copies bytes of the header table.
 * @param {string} shown their hex digits, as far as the page has them
 * @param {number} from
 * @param {number} to the offset after the last one
 * @param {"hex" | "ascii" | "base64"} as
 */
export function copyBytes(shown, from, to, as) {
  const format = (/** @type {string} */ hex) => {
    const digits = hex.match(/../g) ?? [];
    const characters = digits.map((pair) => String.fromCharCode(parseInt(pair, 16))).join("");
    if (as === "hex") return digits.join(" ");
    return as === "ascii" ? characters.replace(/[^ -~]/g, ".") : btoa(characters);
  };
  const url = `${$("#hex").dataset.url}&b=${from}-${to - 1}`; // so that the server refuses if the bytes have moved
  const text = shown.length === 2 * (to - from) ? format(shown) : fetched(url).then((all) => format(all.slice(2 * from, 2 * to)));
  copy(text, `${count(to - from, "byte")} as ${as === "ascii" ? "ASCII" : as}`);
}
