// @ts-check
// Says when the single sign-on session has ended. A refused websocket does not tell a script why, and many pages have
// none, so this asks. The feeds rest while data-ended is set, and go on after a sign-in in another tab.
const pollMs = 3000;
const timeoutMs = 10000;

const root = document.documentElement;
const notice = /** @type {HTMLElement} */ (document.getElementById("session"));

async function check() {
  try {
    const response = await fetch(notice.dataset.url ?? "", { signal: AbortSignal.timeout(timeoutMs) });
    if (response.ok) show((await response.text()) === "ended");
  } catch {
    // An explorer that cannot be reached says nothing about the session.
  }
}

/** @param {boolean} ended */
function show(ended) {
  if (ended === Boolean(root.dataset.ended)) return;

  notice.hidden = !ended;
  root.dataset.ended = ended ? "Signed out" : ""; // the list shows it as the state of its feed
  dispatchEvent(new Event("session"));
}

setInterval(check, pollMs);
document.addEventListener("visibilitychange", check);
addEventListener("outage", check); // a feed has just closed

// The rows that are saved for Back must not outlast the session. They are saved on pagehide, so this runs after that.
document.getElementById("logout")?.addEventListener("submit", () => addEventListener("pagehide", () => sessionStorage.clear()));
