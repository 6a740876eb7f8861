// @ts-check
// Copies a value itself, not the escaped or truncated text that shows it.
import { $, copy, count, tell } from "./dom.js";

/** An escape from \xa1 on stands for a byte that is no UTF-8, which a clipboard cannot hold. */
const invalidByte = /^\\x(?!a0|ad)[a-f]/;

/**
 * Reverses the escapes that make invisible characters visible.
 * @param {string} text
 */
function unescaped(text) {
  /** @type {Record<string, string>} */
  const letters = { n: "\n", r: "\r", t: "\t" };
  return text.replace(/\\(?:([nrt])|[xuU]([0-9a-f]+))/g,
    (escape, letter, digits) => letters[letter] ?? (invalidByte.test(escape) ? escape : String.fromCodePoint(parseInt(digits, 16))));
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
  if (node.matches(".empty-value")) return "";
  if (node.matches(".dump")) {
    return [...shown.matchAll(/^(?:[0-9a-f]{4,} {2})?((?:[0-9a-f]{2} ?)+)/gm)].map((m) => m[1].trim()).join(" ");
  }
  return [...node.childNodes].map(textOf).join("");
}

/**
 * Returns a part of the open message that is not all on the page, or null after saying why not.
 * @param {string} address
 */
async function fetched(address) {
  const url = new URL(address, location.href);
  // After a restart, the number alone may mean another message.
  const checksum = new URL($("#link")?.dataset.link ?? "", location.href).searchParams.get("f");
  if (checksum) url.searchParams.set("f", checksum);

  const response = await fetch(url).catch(() => null);
  if (response?.ok) return new TextDecoder("utf-8", { ignoreBOM: true }).decode(await response.arrayBuffer());

  tell(response?.status === 410 ? "Not copied: the message is no longer stored" : "Not copied: headerglass did not send it");
  return null;
}

/**
 * Copies what a Copy button stands for.
 * @param {HTMLElement} button
 */
export async function copyPart(button) {
  const row = button.closest("tr");
  const shown = row
    ? row.querySelector(".whole > .v") ?? row.querySelector(".value > .v, .line > .v")
    : button.closest(".bodypane, .inside")?.querySelector(".content");
  const { url, what = "Value" } = button.dataset;
  const text = url ? await fetched(url) : button.dataset.text ?? (shown ? textOf(shown) : null);

  if (text !== null) copy(text, row?.matches(".dam") ? `${what} up to the damage` : what);
}

/**
 * Copies bytes of the header table.
 * @param {string} shown their hex digits, as far as the page has them
 * @param {number} from
 * @param {number} to the offset after the last one
 * @param {"hex" | "ascii" | "base64"} as
 */
export async function copyBytes(shown, from, to, as) {
  const hex = shown.length === 2 * (to - from) ? shown : (await fetched($("#hex").dataset.url))?.slice(2 * from, 2 * to);
  if (hex === undefined) return;

  const digits = hex.match(/../g) ?? [];
  const characters = digits.map((pair) => String.fromCharCode(parseInt(pair, 16))).join("");
  const text = {
    hex: () => digits.join(" "),
    ascii: () => characters.replace(/[^ -~]/g, "."),
    base64: () => btoa(characters),
  }[as]();
  copy(text, `${count(digits.length, "byte")} as ${as === "ascii" ? "ASCII" : as}`);
}
