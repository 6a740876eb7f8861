// @ts-check
// Links name a long filter by a key, which the server forgets when it restarts. The address gets the filter itself, so that
// a reload or a bookmark keeps working. A redirect cannot do that: nginx answers 502 if the header Location is long.
import { $ } from "./dom.js";
import { eachList } from "./listevents.js";
import { replaceURL } from "./update.js";

/** The longest path and query that the server takes; see maxTargetBytes. */
const maxTarget = 32 << 10;

/** @type {HTMLInputElement} */
const box = $("#q");

function spellOut() {
  const url = new URL(location.href);
  if (!("long" in box.dataset) || !url.searchParams.has("filter") || url.searchParams.get("q")) return;

  for (const name of ["filter", "and"]) url.searchParams.delete(name);
  url.searchParams.set("q", box.dataset.long || box.defaultValue);
  if (url.pathname.length + url.search.length <= maxTarget) replaceURL(url);
}

eachList(spellOut);
// Opening or closing a message takes the address from a link.
addEventListener("urlchange", spellOut);
