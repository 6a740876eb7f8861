// Runs before the first paint: applies what this browser was told to remember.
(() => {
  const root = document.documentElement;
  root.classList.add("js");
  let kept = {};
  try {
    kept = JSON.parse(localStorage.getItem("headerglass") || "{}") || {};
  } catch {
    // Storage that cannot be read leaves the defaults.
  }
  if (kept.theme === "light" || kept.theme === "dark") root.dataset.theme = kept.theme;
  if (kept.density === "compact" || kept.density === "comfortable") root.dataset.density = kept.density;
  if (kept.keyboard === "off") root.dataset.keyboard = "off";
  if (kept.sources === "table") root.dataset.sources = "table";
  if (kept.list) root.style.setProperty("--list", kept.list + "px");

  // Columns are remembered once a page shows them, so that a choice that the server refuses is not. Those of a link
  // that somebody sent are only shown. Back shows a list as it was.
  function applyColumns({ queue }, isUpdate) {
    const choosing = sessionStorage.getItem("headerglass-choosing");
    sessionStorage.removeItem("headerglass-choosing");
    if (!queue) return;

    const key = `headerglass-columns ${queue}`;
    const url = new URL(location);
    const shown = url.searchParams.getAll("cols");
    if (choosing === queue) return shown.length ? localStorage.setItem(key, JSON.stringify(shown)) : localStorage.removeItem(key);

    const chosen = JSON.parse(localStorage.getItem(key));
    if (isUpdate || !chosen || shown.length || performance.getEntriesByType("navigation")[0]?.type === "back_forward") return;
    for (const path of chosen) url.searchParams.append("cols", path);
    root.hidden = true;
    location.replace(url);
  }
  function tryColumns(event) {
    try {
      applyColumns(root.dataset, Boolean(event));
    } catch {
      // Without storage, only the URL has columns.
    }
  }
  tryColumns();
  addEventListener("list", tryColumns); // see listevents.js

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
  addEventListener("zonechange", ({ detail }) => {
    applyZone(detail);
    location.reload(); // also if another tab has changed the cookie already
  });
})();
