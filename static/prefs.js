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
