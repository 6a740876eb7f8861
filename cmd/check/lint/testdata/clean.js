// Both linters must accept this file, although the script that it imports has no types.
import { tell } from "../../../../static/dom.js";

/** @param {string} name */
export function greet(name) {
  tell(`Hello, ${name}`);
}
