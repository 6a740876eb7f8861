// Views of one's own, which this browser keeps, and how many matches the watches have counted since they were last
// looked at. Loaded where there are watches, and by the page of the views.
import { $, $$, num, root, tell } from "./dom.js";
import { eachList } from "./listevents.js";
import { showWatches } from "./title.js";

const link = $("#views");
const list = $("#own"); // on the page of the views

function kept(key, otherwise) {
  try {
    return JSON.parse(localStorage.getItem(key)) || otherwise;
  } catch {
    return otherwise;
  }
}

function keep(key, value) {
  try {
    localStorage.setItem(key, JSON.stringify(value));
  } catch {
    tell("Browser storage is unavailable");
  }
}

const views = () => kept("headerglass-views", []);

function draw() {
  for (const line of $$(".mine", list)) line.remove();
  for (const { name, url } of views()) {
    const line = document.createElement("li");
    const [view, filter, end] = ["a", "span", "button"].map((kind) => document.createElement(kind));
    line.className = "mine";
    Object.assign(view, { href: url, textContent: name });
    Object.assign(filter, { className: "mono m", textContent: new URL(url, location).searchParams.get("q") || "" });
    Object.assign(end, { type: "button", textContent: "Delete", ariaLabel: `Delete ${name}` });
    end.addEventListener("click", () => {
      keep("headerglass-views", views().filter((other) => other.name !== name));
      draw();
      $("#save input").focus();
    });
    line.append(view, filter, end);
    list.append(line);
  }
}

/** @param {HTMLFormElement} form */
export function save(form) {
  const field = $("input", form);
  const name = field.value.trim();
  if (!name) return;
  const url = new URL(form.getAttribute("action"), location);
  if (list.dataset.whole) {
    url.searchParams.delete("filter");
    url.searchParams.set("q", list.dataset.whole);
  }
  keep("headerglass-views", [...views().filter((other) => other.name !== name), { name, url: url.pathname + url.search }]);
  field.value = "";
  draw();
  tell(`Saved as ${name}`);
}

/** Says in the top bar how many matches are new, and those of the user's own watches in the tab's title. A hidden tab asks too. */
async function count() {
  if (root.dataset.ended || "lost" in root.dataset) return;
  let watches;
  try {
    // The first answer can take seconds, and a browser logs a request that leaving the page aborts as failed.
    const answer = await fetch(link.dataset.watches, { keepalive: true });
    if (!answer.ok) return;
    ({ watches } = await answer.json());
  } catch {
    return; // the page says by itself when the explorer is away
  }
  if (list) keep("headerglass-seen", Object.fromEntries(watches.map((one) => [one.name, one.matches])));
  const seen = kept("headerglass-seen", {});
  // A number above the count is of an earlier run of the explorer.
  const news = watches.map(({ name, matches }) => [name, matches - (seen[name] <= matches ? seen[name] : 0)]).filter(([, n]) => n);
  const fresh = news.reduce((sum, [, n]) => sum + n, 0);
  $("b", link)?.remove();
  // A built-in watch has no filter, and is above its rate with every match, which is news but no alarm.
  const own = watches.filter((one) => one.filter !== null);
  const above = own.filter((one) => one.since).map((one) => one.name);
  link.classList.toggle("above", above.length > 0);
  const told = news.map(([name, n]) => `${num(n)} ${name}`).join(", ");
  link.title = fresh ? `New since your last visit: ${told}` : "Saved views and watches";
  if (above.length) link.title = `Above its rate: ${above.join(", ")}`;
  $("#more summary").title = fresh || above.length ? link.title : "";
  $("span", link)?.remove();
  const ofOwn = news.reduce((sum, [name, n]) => sum + (own.some((one) => one.name === name) ? n : 0), 0);
  showWatches(ofOwn);
  $("#more summary span").dataset.news = above.length ? "watch over its rate" : ofOwn ? `${num(ofOwn)} new` : ""; // the link is in a menu
  $("#more summary").classList.toggle("above", link.matches(".above"));
  if (!fresh) return;
  const [badge, names] = ["b", "span"].map((kind) => document.createElement(kind));
  badge.textContent = num(fresh);
  names.textContent = news.map(([name]) => name).join(", ");
  link.append(badge, names);
}

if (list) draw();
if (link.dataset.watches) {
  eachList(count);
  setInterval(count, 10000);
}
