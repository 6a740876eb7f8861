// Marked messages and their comparison. choice.js loads this, and uses the marks for actions.
import { $, $$, count, tell } from "./dom.js";
import { eachList } from "./listevents.js";
import { current } from "./rows.js";

const key = "headerglass-marks";
const runKey = "headerglass-marks-run";
export const most = 8;

/**
 * A mark is the key of a message with its stamp, such as "orders:5@mfk2x1c0~4c3kq7zpd2". The key alone passes
 * to another message when its queue is opened again.
 * @param {HTMLElement | null | undefined} message a row, or the open message
 */
export const markOf = (message) => (message?.dataset.seq ? message.dataset.seq + message.dataset.stamp : "");

/** @param {string} stamped */
export const unstamped = (stamped) => stamped.split("@")[0];

export function marked() {
  try {
    return JSON.parse(sessionStorage.getItem(key) || "[]").filter((seq) => /^([\w.-]+:)?\d+@-?\w+~\w*$/.test(seq));
  } catch {
    return [];
  }
}

/** @param {string[]} seqs all marks from now on */
export function keep(seqs) {
  const before = marked();
  for (const seq of seqs.slice(0, most)) if (!before.slice(0, most).includes(seq)) copyOf(seq);
  try {
    if (!seqs.length) sessionStorage.removeItem(copies);
    sessionStorage.setItem(key, JSON.stringify(seqs));
  } catch {
    // Without a memory there is nothing to compare later.
  }
  draw();
  dispatchEvent(new Event("marks"));
}

// What is marked can still be compared when the explorer has evicted it: its headers and properties are kept here.
const copies = "headerglass-kept";
const kept = () => JSON.parse(sessionStorage.getItem(copies) || "{}");

async function copyOf(seq) {
  try {
    const [number, source] = unstamped(seq).split(":").reverse();
    const [seen, f] = seq.split("@")[1].split("~");
    const path = `${$(".brand").getAttribute("href")}${source ? `s/${source}/` : ""}m/${number}`;
    const answer = await fetch(`${path}/content-header.bin?${new URLSearchParams({ f, seen })}`);
    if (!answer.ok) return;
    const packed = new Response(answer.body.pipeThrough(new CompressionStream("deflate-raw")));
    const octets = Array.from(new Uint8Array(await packed.arrayBuffer()), (b) => String.fromCharCode(b)).join("");
    const text = btoa(octets).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
    if (text.length < 3000) sessionStorage.setItem(copies, JSON.stringify({ ...kept(), [seq]: text })); // eight fit into an address
  } catch {
    // Without a copy it is compared as long as the explorer has it.
  }
}

/** Gives a comparison what was kept here of the messages that it lacks. */
function restore() {
  const url = new URL(location);
  const lacking = ($("#main")?.dataset.gone || "").split(" ");
  const named = url.searchParams.getAll("m");
  const stamped = [...named, ...marked().filter((seq) => named.includes(unstamped(seq)))];
  const gone = stamped.filter((seq) => lacking.includes(unstamped(seq)) && kept()[seq]);
  for (const seq of gone) url.searchParams.append("kept", `${unstamped(seq)}~${kept()[seq]}`);
  if (gone.length) location.replace(url);
}

function address(seqs) {
  return `${$(".brand").getAttribute("href")}diff?${seqs.map((seq) => `m=${seq}`).join("&")}`;
}

function here() {
  return markOf(current()) || markOf($("#inspector article"));
}

/** Marks a message, the one in focus if none is named, or takes its mark away. */
export function mark(seq = here()) {
  if (!seq) return;
  const seqs = marked();
  if (seqs.includes(seq)) {
    keep(seqs.filter((s) => s !== seq));
    tell(`Message ${unstamped(seq)} unmarked`);
  } else if (seqs.length >= most) {
    tell(`At most ${most} messages can be compared at once`);
  } else {
    keep([...seqs, seq]);
    tell(`Message ${unstamped(seq)} marked, ${count(seqs.length + 1, "message")} in total`);
  }
}

/** Compares what is marked; with one mark, that and the message in focus. */
export function diff() {
  let seqs = marked();
  const seq = here();
  if (seqs.length === 1 && seq && seq !== seqs[0]) seqs = [...seqs, seq];
  if (seqs.length < 2) tell("Mark two messages with x first");
  else if (seqs.length > most) tell(`At most ${most} messages can be compared at once`);
  else location.assign(address(seqs));
}

/** @param {string[]} seqs marks, of which those are dropped whose keys the page shows with other messages */
function withoutReplaced(seqs) {
  const shown = new Set($$("#rows tr[data-seq], #inspector article").map(markOf));
  const keys = new Set([...shown].map(unstamped));
  return seqs.filter((seq) => shown.has(seq) || !keys.has(unstamped(seq)));
}

function draw() {
  const seqs = withoutReplaced(marked());
  if (seqs.length < marked().length) sessionStorage.setItem(key, JSON.stringify(seqs));
  for (const row of $$("#rows tr[data-seq]")) row.classList.toggle("marked", seqs.includes(markOf(row)));
  $("#mark")?.setAttribute("aria-pressed", String(seqs.includes(markOf($("#inspector article")))));
  let bar = $("#marks");
  if (!seqs.length) {
    bar?.remove();
    return;
  }
  if (!bar) {
    bar = document.createElement("aside");
    bar.id = "marks";
    bar.setAttribute("aria-label", "Marked messages");
    bar.append(document.createElement("span"), document.createElement("a"), document.createElement("button"));
    bar.children[1].className = "button go";
    bar.children[1].textContent = "Compare";
    bar.children[2].type = "button";
    bar.children[2].textContent = "Clear";
    bar.children[2].onclick = () => keep([]);
    document.body.append(bar);
  }
  bar.children[0].textContent = `${seqs.length} marked`;
  bar.children[1].hidden = seqs.length < 2 || seqs.length > most;
  bar.children[1].href = address(seqs.slice(0, most));
}

/** Drops marks of an earlier run of the explorer, whose numbers mean other messages now. */
function forgetStale() {
  const run = $("#live")?.dataset.run.split("~")[0];
  if (!run) return;

  if ((sessionStorage.getItem(runKey) ?? run) !== run) for (const name of [key, copies]) sessionStorage.removeItem(name);
  sessionStorage.setItem(runKey, run);
}

forgetStale();
eachList(draw);
restore();
for (const part of $$("#rows, #inspector")) new MutationObserver(draw).observe(part, { childList: true });
