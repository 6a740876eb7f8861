// The widths of the list's columns: pulled at the edge of a head, or with Shift and an arrow key on it, and kept for
// every list. A double click gives a column its own width back.
import { $$, remember, remembered } from "./dom.js";
import { eachList } from "./listevents.js";

const name = (head) => head.dataset.column || head.className.split(" ")[0];

/** Sets the width of a column; 0 is its own. */
function set(head, width) {
  const px = width && Math.round(Math.min(Math.max(width, 40), 1200));
  head.style.width = px ? `${px}px` : "";
  head.closest("table").removeAttribute("data-provisional");
  const widths = { ...remembered().widths, [name(head)]: px || undefined };
  remember({ widths: Object.keys(JSON.parse(JSON.stringify(widths))).length ? widths : undefined });
}

function addEdge(head) {
  const kept = remembered().widths?.[name(head)];
  head.style.width = kept > 0 ? `${kept}px` : "";
  const edge = document.createElement("span");
  edge.className = "edge";
  edge.title = "Drag to resize; double-click to reset";
  edge.addEventListener("pointerdown", (event) => {
    event.preventDefault();
    edge.setPointerCapture(event.pointerId);
    const from = head.offsetWidth - event.clientX;
    edge.onpointermove = (move) => set(head, from + move.clientX);
    edge.onlostpointercapture = () => (edge.onpointermove = null);
  });
  edge.addEventListener("dblclick", () => set(head, 0));
  head.append(edge);
}

const addEdges = () => $$(".rows thead th:not(.marks, .pick)").forEach(addEdge);
eachList(addEdges);
addEventListener("columns", addEdges);

/**
 * @param {HTMLElement} head
 * @param {number} by pixels; negative narrows the column
 */
export function widen(head, by) {
  set(head, head.offsetWidth + by);
}
