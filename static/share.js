// @ts-check
// Copies the summary of a cause or of a result. Only the browser knows the URL under which others reach the page.
import { copy } from "./copy.js";
import { on } from "./dom.js";

on("click", "#copy-summary", (_, button) => copy(button.dataset.text + new URL(button.dataset.link, location.href), "Summary"));
