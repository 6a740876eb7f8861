// Goes on with a search that took longer than a page may: until the page is full, everything was looked at, or
// somebody stops it.
import { $, announce, count, on } from "./dom.js";
import { eachList } from "./listevents.js";
import { adopt, rove } from "./rows.js";
import { complete } from "./summary.js";

const rows = $("#rows");
let going = null; // aborts the search; null: it rests

function draw() {
  if (!$("#search")) return;
  $("#search a")?.toggleAttribute("hidden", Boolean(going));
  $("#search button").hidden = !going;
}

function stop() {
  going?.abort();
  going = null;
  draw();
}

/** Puts rows below the others. */
function add(html, anew) {
  if (anew) rows.replaceChildren();
  const last = rows.lastElementChild;
  rows.insertAdjacentHTML("beforeend", html);
  const added = [];
  for (let row = last ? last.nextElementSibling : rows.firstElementChild; row; row = row.nextElementSibling) added.push(row);
  if (!added.length) return;
  $("#empty")?.remove();
  $("#scroll").classList.remove("bare");
  adopt(added);
  if (!last) rove();
}

/** Shows how far it has come, and reports whether it goes on. What can be pressed stays as it is until the end. */
function advance(html) {
  const next = document.createElement("div");
  next.innerHTML = html;
  const [from, to] = [$("#search", next), $("#search")];
  if (!from) {
    $("#older").innerHTML = html;
    return false;
  }
  $("progress", to).value = $("progress", from).value;
  $(".m", to).replaceWith($(".m", from));
  $("a", to).href = $("a", from).href;
  to.dataset.onward = from.dataset.onward;
  return true;
}

async function goOn() {
  going = new AbortController();
  const { signal } = going;
  draw();
  try {
    for (let more = true; more; ) {
      const answer = await fetch($("#search").dataset.onward, { signal });
      if (answer.status === 503) { // others are served first
        await new Promise((resolve) => setTimeout(resolve, 1000));
        signal.throwIfAborted();
        continue;
      }
      if (!answer.ok) throw answer;
      const found = await answer.json();
      signal.throwIfAborted();
      add(found.rows, found.anew);
      more = advance(found.older);
      if (!more && !rows.children.length && found.empty) $("#empty").outerHTML = found.empty;
    }
    going = null;
    announce(`Search ended: ${count(rows.children.length, "message")}`);
    complete();
  } catch {
    if (!signal.aborted) stop();
  }
}

on("click", "#search button", stop);
on("click", "#search a", (event) => {
  if (event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  goOn();
});
addEventListener("listrequest", stop); // the next list would have to wait for it
eachList(() => {
  stop();
  if ($("#search")) goOn();
});
