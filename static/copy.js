// @ts-check
// Copies the value of a header or property itself, not the escaped or truncated text that shows it.
import { copy, count, tell } from "./dom.js";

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
 * Returns the text of a row's value, or the hex digits of a dump.
 * @param {Element} row
 */
function textOf(row) {
  const value = row.querySelector(".whole > .v") ?? row.querySelector(".value > .v, .line > .v");
  if (!value || value.matches(".vS:not(.q)") && value.textContent === '""') return "";
  if (value.matches(".dump")) {
    return [...(value.textContent ?? "").matchAll(/^(?:[0-9a-f]{4,} {2})?((?:[0-9a-f]{2} ?)+)/gm)].map((m) => m[1].trim()).join(" ");
  }
  const parts = [...value.childNodes];
  return parts.map((node) => (node instanceof Element ? unescaped(node.textContent ?? "") : node.textContent)).join("");
}

/**
 * Returns the bytes of a row's field, or null if they cannot be had.
 * @param {HTMLElement} row
 * @param {string} digits those bytes in hex if the page shows them all, else ""
 */
async function bytesOf(row, digits) {
  if (digits) return Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16));
  const file = document.querySelector("a#download:not([data-wrapper])")?.getAttribute("href");
  const answer = file && await fetch(file).catch(() => null);
  return answer && answer.ok ? new Uint8Array(await answer.arrayBuffer()).slice(Number(row.dataset.f), Number(row.dataset.e)) : null;
}

/**
 * Copies a lone value as its text, and a table, an array and damage as bytes.
 * @param {HTMLElement} row
 * @param {string} digits see bytesOf
 */
export async function copyValue(row, digits) {
  /** @param {string} selector */
  const has = (selector) => row.querySelector(selector) !== null;
  const broken = row.classList.contains("broken");
  const truncated = has(".v.cut") && !has(".whole > .v") || has(".window");
  const longText = truncated && has(".v.q") && row.querySelector(".type .tag")?.textContent === "S";
  if (!broken && !longText && !has(".type :is(.tag-F, .tag-A)")) {
    if (has(".value .v")) copy(textOf(row), truncated ? "Visible part of the value" : "Value");
    else tell("This value is not stored");
    return;
  }
  const field = await bytesOf(row, digits);
  if (!field) {
    tell("Not copied: its bytes are not on this page");
    return;
  }
  // A value comes after its tag, and that after a field's name.
  const bytes = broken ? field : field.slice(has(".ix") ? 1 : 2 + field[0]);
  if (longText) copy(new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes.slice(4)), "Value");
  else copy(Array.from(bytes, (b) => b.toString(16).padStart(2, "0")).join(" "), `${count(bytes.length, "byte")} as hex`);
}

/**
 * Copies bytes of the hex dump.
 * @param {string} hex
 * @param {"hex" | "ascii" | "base64"} as
 */
export function copyBytes(hex, as) {
  const digits = hex.match(/../g) ?? [];
  const bytes = digits.map((d) => parseInt(d, 16));
  const text = {
    hex: () => digits.join(" "),
    ascii: () => bytes.map((b) => (b >= 32 && b < 127 ? String.fromCharCode(b) : ".")).join(""),
    base64: () => btoa(String.fromCharCode(...bytes)),
  }[as]();
  copy(text, `${count(bytes.length, "byte")} as ${as === "ascii" ? "ASCII" : as}`);
}
