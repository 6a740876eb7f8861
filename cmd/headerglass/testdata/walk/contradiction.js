// Returns how the box, the URL, the list and the opened message contradict each other, or "" if they agree.
// While the explorer is up, the page is also compared with the one that its URL gives.
// If no message arrives, that includes the total and every row, apart from those that are marked as having left the queue.
async (explorerIsUp, standsStill) => {
  const $ = (selector, page = document) => page.querySelector(selector);
  const $$ = (selector, page = document) => [...page.querySelectorAll(selector)];
  const parameter = (url, name) => new URL(url, location).searchParams.getAll(name).join();
  const differ = (what, got, want) => (got === want ? "" : `${what} is ${JSON.stringify(got)}, want ${JSON.stringify(want)}`);
  const root = document.documentElement;

  if (document.readyState !== "complete") return "the page is loading";
  if (!$(".brand")) return explorerIsUp ? "this is not a page of the explorer" : "";
  if (!explorerIsUp && "lost" in root.dataset && !walk.leaving && !walk.errors.length) {
    const notices = $$("#news, #behind, #session").filter((notice) => notice.offsetWidth);
    const wrong = differ("the number of notices", notices.length, 1) || ($("#list")?.ariaBusy === "true" ? "the list is dimmed" : "");
    if (wrong || "updating" in root.dataset || "reload" in root.dataset) return wrong; // it waits for the explorer
  }
  if (walk.leaving || "updating" in root.dataset || walk.requests.size || root.hidden || "reload" in root.dataset) return "the page is about to change";
  if (walk.errors.length) return `a script has failed: ${walk.errors}`;

  if (explorerIsUp === "lost" in root.dataset) return explorerIsUp ? `the page says: ${$("#news").textContent}` : "the outage does not show";

  const box = $("#q");
  const feed = $("#live");
  const article = $("#inspector article");
  const rowOf = (seq, page) => $(`#rows tr[data-seq="${seq}"]`, page);
  const timeOf = (element) => element && $("time", element)?.dateTime;

  function withItself() {
    const isDraft = box.form.matches(".draft");
    if (!isDraft && box.value !== box.defaultValue) return differ("the box", box.value, box.defaultValue);
    if (isDraft && !box.value && document.activeElement !== box && !box.form.matches(":hover") && !$(".range:focus-within")) return "the box was left empty";
    if (!feed) return "";

    const row = article && rowOf(article.dataset.seq, document);
    const listed = !box.ariaInvalid && $("#rows");
    return differ("whether the box has a filter", box.defaultValue !== "", Boolean(parameter(location, "q") || parameter(location, "filter"))) ||
      differ("whether a message is open", root.dataset.view !== "list", /\/m\/\d+$/.test(location.pathname)) ||
      (article && differ("the open message", new URL($("#link").dataset.link, location).pathname, location.pathname)) ||
      differ("the marked row", $$("#rows .sel").map((marked) => marked.dataset.seq).join(), row ? article.dataset.seq : "") ||
      (row && differ("the time in the head", timeOf($(".origin", article)), timeOf($(".time", row)))) ||
      (article && differ("whether the message is hidden", $("#inspector").ariaBusy, null)) ||
      (listed && $("#rows [data-seq] a") && differ("the rows' filter", parameter($("#rows [data-seq] a").href, "q"), parameter(feed.dataset.page, "q")));
  }

  // What a load resets, or takes from the browser.
  function withTheBrowser() {
    if (!$("#rows")) return "";

    const isChanged = (field) => (field.options ? [...field.options].some((option) => option.defaultSelected && !option.selected) : field.value !== field.defaultValue);
    const drafts = $$(":is(.top, .bar, #keys) :is(input[type=search], input[type=text], [form]:is(input, select))").filter(isChanged);
    const names = (fields) => fields.map((field) => field.name).join();
    const target = document.getElementById(location.hash.slice(1));
    const isAskedFor = parameter(location, "sidebar") === "1" || Boolean(target?.closest("#keys"));
    const isCurrent = walk.updates > 0 && !walk.isBehind;
    const remembered = isCurrent && !walk.returned && JSON.parse(localStorage.getItem(`headerglass-columns ${root.dataset.queue}`));
    const kept = JSON.parse(localStorage.getItem("headerglass")) ?? {};

    return differ("the abandoned text", walk.updates ? names(drafts.filter((field) => !walk.typed.has(field))) : "", "") ||
      differ("the text in a closed menu", names(drafts.filter((field) => field.closest("details:not([open])"))), "") ||
      (innerWidth < 900 && root.dataset.view === "list" && differ("whether the sidebar is shown", $("#keys").offsetWidth > 0, isAskedFor)) ||
      differ("whether times are read as local ones", root.dataset.zone === "local", !$(".bar .range p.m").textContent.startsWith("In UTC,")) ||
      (remembered && !parameter(location, "cols") && `the list lacks the remembered columns ${remembered}`) ||
      (isCurrent && differ("the theme", root.dataset.theme ?? "auto", kept.theme ?? "auto"));
  }

  // The automatic columns select no message. The Export menu adds the chosen rows and what it has found out about the bodies.
  function targetOf(control) {
    const url = new URL(control.getAttribute("href") ?? control.getAttribute("action"), location);
    for (const name of ["layout", "shown", "cut"]) url.searchParams.delete(name);
    if ("choosing" in root.dataset && control.closest(".files")) url.searchParams.delete("and");
    if (!parameter(url, "from") && !parameter(url, "to")) url.searchParams.delete("time"); // the first arrivals choose the clock
    if (/^\d+[a-z]$/.test(parameter(location, "from"))) url.searchParams.set("from", "an age, which each page counts from its own time");
    url.searchParams.sort();
    const fields = $$("input[type=hidden]", control).map((field) => `${field.name}=${field.value}`);
    return [url.pathname + url.search, ...fields].join(" ");
  }

  function withItsList(fresh, same) {
    // A page that was loaded before its first messages offers Redrive, although they turn out to be healthy.
    const isEarly = $("[data-healthy]", fresh) && !walk.updates;
    const offered = isEarly ? ":not(#redrive-list, :has(#redrive-list))" : "";
    const takers = `.files li a, :is(.bar, #cause) :is([href*='/actions'], [action*='/actions'])${offered}`;
    const lines = (page) => $$("#names [data-is]:not(.gone)", page);
    const isInBoth = (line) => [document, fresh].every((page) => lines(page).some((other) => other.dataset.is === line.dataset.is));
    const ticks = (page) => lines(page).filter((line) => $("[aria-checked=true]", line) && (standsStill || isInBoth(line)));

    return same("the number of exports and actions", (page) => $$(takers, page).length) ||
      $$(takers).map((_, i) => same("the target of an export or action", (page) => targetOf($$(takers, page)[i]))).find(Boolean) ||
      differ("the number of disabled controls", $$("[inert]").length, 0) ||
      same("the ticks", (page) => ticks(page).map((line) => line.dataset.is).sort().join()) ||
      (standsStill && (
        same("the open names", (page) => $$("#names .open", page).map((line) => line.dataset.name).sort().join()) ||
        same("the total", (page) => totalOf(page)) ||
        same("the offer of those that left", (page) => $("#with-left", page)?.textContent) ||
        withItsRows(fresh)));
  }

  function totalOf(page) {
    const total = $("#total", page)?.cloneNode(true);
    if (total) $("#rows-left", total)?.remove();
    return total?.textContent.replace(/\s+/g, " ").trim();
  }

  // A fresh page leaves out the rows that have left, unless it is asked for them, and fills up with further ones.
  function withItsRows(fresh) {
    const keys = (selector, page) => $$(selector, page).map((row) => row.dataset.seq);
    const left = keys("#rows tr.left");
    const dropped = $("#with-left", fresh)?.textContent.startsWith("Include") ? left : [];
    const kept = keys("#rows [data-seq]").filter((key) => !dropped.includes(key));
    const all = keys("#rows [data-seq]", fresh);
    const start = dropped.length ? Math.max(all.indexOf(kept[0]), 0) : 0;

    return differ("the rows", kept.join(), all.slice(start, dropped.length ? start + kept.length : undefined).join()) ||
      differ("the rows that are marked wrongly", left.filter((key) => rowOf(key, fresh)?.matches(":not(.left)")).join(), "") ||
      differ("the rows that lack their mark", keys("#rows tr.left", fresh).filter((key) => !left.includes(key)).join(), "") ||
      differ("the number of rows that have left", parseInt($("#rows-left")?.textContent ?? "0"), left.length);
  }

  async function withItsURL() {
    const response = await fetch(location.href, { headers: { Accept: "text/html" } });
    const fresh = new DOMParser().parseFromString(await response.text(), "text/html");
    const same = (what, read) => differ(what, read(document), read(fresh));
    const isCurrent = $("#live", fresh)?.dataset.run === feed?.dataset.run;
    const followsRestarts = $("#rows") || $("#behind");
    if (!feed || (!isCurrent && !followsRestarts)) return followsRestarts ? differ("the status of the URL", response.status, 200) : "";
    if ($("#inspector .problem")) return "";

    const common = $$("#rows [data-seq]").filter((row) => rowOf(row.dataset.seq, fresh));
    const list = (page) => new URL($("#live", page).dataset.page, location);
    return differ("the page of the URL", new URL(response.url).pathname, location.pathname) ||
      same("the run", (page) => $("#live", page)?.dataset.run) ||
      same("the box", (page) => $("#q", page).defaultValue) ||
      same("the list's source", (page) => list(page).pathname) ||
      ["q", "cols", "sort", "cause", "to"].map((name) => same(`the list's ${name}`, (page) => parameter(list(page), name))).join("") ||
      (isCurrent && $("#rows") && withItsList(fresh, same)) ||
      same("the message", (page) => $("#link", page)?.dataset.link) ||
      same("the tab", (page) => $("#inspector article", page)?.dataset.shows) ||
      same("the first header", (page) => $("#tree [data-path]", page)?.dataset.path) ||
      (parameter(list(document), "time") === parameter(list(fresh), "time") &&
        common.map((row) => differ(`the time of row ${row.dataset.seq}`, timeOf(row), timeOf(rowOf(row.dataset.seq, fresh)))).find(Boolean));
  }

  return withItself() || withTheBrowser() || (explorerIsUp && (await withItsURL())) || "";
}
