// A moment that was marked: what came since is a click away, on every page of the list. Loaded with the sheet of times.
import { $, remember, remembered, tell } from "./dom.js";
import { eachList } from "./listevents.js";
import { moment } from "./zone.js";

function draw() {
  const { marked } = remembered();
  const button = $("#moment");
  if (!button || !marked) return;
  const link = $("#since") || document.createElement("a");
  const url = new URL(location);
  for (const name of ["to", "before", "after"]) url.searchParams.delete(name);
  url.searchParams.set("from", marked);
  Object.assign(link, { id: "since", className: "button", href: url, textContent: `since ${moment(new Date(marked))}` });
  button.before(link);
}

/** @param {Date} time */
export function mark(time) {
  remember({ marked: time.toISOString() });
  draw();
  tell("This moment is marked");
}

eachList(draw);
