// Runs before the first paint, and again for each list: applies what this browser was told to remember, in any tab.
(() => {
  const root = document.documentElement;
  root.classList.add("js");

  function applyLook() {
    let kept = {};
    try {
      kept = JSON.parse(localStorage.getItem("headerglass") || "{}") || {};
    } catch {
      return kept; // storage that cannot be read leaves the page as it is
    }
    const choices = { theme: ["light", "dark"], density: ["compact", "comfortable"], keyboard: ["off"], sources: ["table"] };
    for (const [name, values] of Object.entries(choices)) {
      if (values.includes(kept[name])) root.dataset[name] = kept[name];
      else delete root.dataset[name];
    }
    if (kept.list) root.style.setProperty("--list", kept.list + "px");
    return kept;
  }
  const kept = applyLook();

  // Columns are remembered once a page shows them, so that a choice that the server refuses is not. Those of a link
  // that somebody sent are only shown. Back shows a list as it was.
  const choosingKey = "headerglass-choosing";
  const columnsKey = (queue) => `headerglass-columns ${queue}`;

  /** Adds the remembered columns to the URL of a list that needs them, and reports whether it has. */
  function addColumns({ url, queue, returns }) {
    if (returns) sessionStorage.removeItem(choosingKey);
    if (!queue || returns || url.searchParams.has("cols") || sessionStorage.getItem(choosingKey) === queue) return false;

    for (const path of JSON.parse(localStorage.getItem(columnsKey(queue))) ?? []) url.searchParams.append("cols", path);
    return url.searchParams.has("cols");
  }
  function rememberColumns() {
    const { queue } = root.dataset;
    const choosing = sessionStorage.getItem(choosingKey);
    sessionStorage.removeItem(choosingKey);
    if (choosing !== queue) return;

    const shown = new URL(location).searchParams.getAll("cols");
    if (shown.length) localStorage.setItem(columnsKey(queue), JSON.stringify(shown));
    else localStorage.removeItem(columnsKey(queue));
  }
  function withStorage(use) {
    try {
      use();
    } catch {
      // Without storage, only the URL has columns.
    }
  }
  withStorage(() => {
    const url = new URL(location);
    const returns = performance.getEntriesByType("navigation")[0]?.type === "back_forward";
    if (!addColumns({ url, queue: root.dataset.queue, returns })) return rememberColumns();

    root.hidden = true;
    location.replace(url);
  });

  // See listevents.js.
  addEventListener("listcheck", ({ detail }) => withStorage(() => addColumns(detail)));
  addEventListener("listcancel", () => withStorage(() => sessionStorage.removeItem(choosingKey)));
  addEventListener("beforelist", applyLook);
  addEventListener("list", () => withStorage(rememberColumns));

  // The server needs the zone, so it is in a cookie. Earlier releases kept the choice in storage.
  const cookie = () => document.cookie.match(/(?:^| )headerglass-zone=([^;]+)/)?.[1];
  function applyZone({ zone, ...rest }) {
    const sent = cookie();
    if (!zone && !sent) return;

    const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
    if (zone) localStorage.setItem("headerglass", JSON.stringify(rest));
    document.cookie = `headerglass-zone=${timeZone}; path=/; samesite=lax; max-age=${zone === "page" ? 0 : 365 * 86400}`;
    if (cookie() !== sent) location.reload();
    else if (sent) root.dataset.zone = "local";
  }
  applyZone(kept);
  const zoneOfPage = cookie();
  addEventListener("listcheck", (event) => cookie() !== zoneOfPage && event.preventDefault()); // another tab has changed it
  addEventListener("zonechange", ({ detail }) => {
    applyZone(detail);
    location.reload(); // also if another tab has changed the cookie already
  });
})();
