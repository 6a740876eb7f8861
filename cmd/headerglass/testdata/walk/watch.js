// Runs before each page of a random walk, and notes what the page has begun and not finished.
window.walk = { navigates: false, updates: 0, requests: new Set(), errors: [], typed: new Set(), isBehind: false };
navigation.addEventListener("navigate", (event) => (walk.navigates ||= !event.destination.sameDocument && event.downloadRequest === null));
// Before a page is left, the server is asked whether it is there.
Object.defineProperty(walk, "leaving", { get: () => walk.navigates || "leaving" in document.documentElement.dataset });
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
    if (options?.headers?.Accept !== "text/html") return original(url, options);

    walk.requests.add(options);
    try {
      const response = await original(url, options);
      const text = await response.text();
      await held.promise;
      return Object.assign(response, { text: async () => text });
    } finally {
      setTimeout(() => walk.requests.delete(options)); // by then, the page has shown the answer
    }
  };
}
