// Runs before each page of a random walk, and notes what the page has begun and not finished.
window.walk = { navigates: false, updates: 0, requests: new Set(), errors: [], typed: new Set(), isBehind: false };
navigation.addEventListener("navigate", (event) => (walk.navigates ||= !event.destination.sameDocument && event.downloadRequest === null));
// Before a page is left, the server is asked whether it is there.
Object.defineProperty(walk, "leaving", { get: () => walk.navigates || "leaving" in document.documentElement.dataset });
document.addEventListener("htmx:before:request", (event) => walk.requests.add(event.detail.ctx));
document.addEventListener("htmx:finally:request", (event) => walk.requests.delete(event.detail.ctx));
addEventListener("list", () => walk.updates++);

// A load would keep only what is typed after it has begun, and would apply what the browser remembers.
addEventListener("listrequest", () => walk.typed.clear());
addEventListener("input", ({ target }) => walk.typed.add(target));
addEventListener("storage", () => (walk.isBehind = true));
addEventListener("list", ({ detail }) => {
  walk.isBehind = false;
  walk.returned = detail.returns;
  walk.choseInList = false;
});
addEventListener("marks", () => (walk.choseInList = true));
addEventListener("error", (event) => walk.errors.push(event.message));
addEventListener("unhandledrejection", ({ reason }) => {
  if (!/Failed to fetch|aborted/i.test(reason)) walk.errors.push(String(reason?.stack || reason));
});

// Between hold and release, the server seems slow to respond with a list.
{
  const original = fetch;
  let held = Promise.withResolvers();
  held.resolve();
  walk.hold = () => Boolean((held = Promise.withResolvers()));
  walk.release = () => held.resolve() ?? true;
  window.fetch = async (url, options) => {
    const response = await original(url, options);
    if (options?.headers?.Accept === "text/html") await held.promise;
    return response;
  };
}
