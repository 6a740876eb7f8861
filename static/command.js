// @ts-check
// The button that releases a queue also copies the command that is to read it next.
import { copiedByCommand, copy } from "./copy.js";

document.getElementById("release")?.addEventListener("click", () => {
  const command = document.getElementById("command")?.textContent ?? "";
  if (!copiedByCommand(command)) copy(command, "Command"); // the next page can come before an asynchronous copy
});
