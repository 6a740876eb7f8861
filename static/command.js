// @ts-check
// The button that releases a queue also copies the command that is to read it next.
import { copy } from "./copy.js";

document.getElementById("release")?.addEventListener("click", () => {
  copy(document.getElementById("command")?.textContent ?? "", "Command");
});
