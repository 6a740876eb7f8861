// What each kind of label promises. A control gets the first expectation that fits it. The last one fits all, so a new
// control is pressed without an entry here. It needs one if it changes the queue or the filter.

/**
 * @typedef {object} Expectation
 * @property {string} [name] of the kind; without one, each label is a kind
 * @property {string} [family] joins the kinds of several labels in the briefer tours
 * @property {RegExp} [label] is matched against the label, and against the title
 * @property {string} [selector] for controls whose label is data, such as a header's name
 * @property {string} [role]
 * @property {string} does says what `holds` tests
 * @property {(before: Look, now: Look, press: Pressed) => unknown} holds
 * @property {("queue" | "filter")[]} [changes]
 * @property {boolean} [narrows] it may add a condition to the filter
 * @property {boolean} [returns] from a page without a queue, it leads back to the queue that was shown last
 * @property {(control: Control, before: Look, label: string) => unknown} [then] chooses its opposite
 * @property {number} [times] how many presses to make, if not two
 * @property {string[]} [needs] the names of what to press before a key
 * @property {string[]} [pages] on which a key applies, if not on a message
 * @property {boolean} [onHeader] a key applies to the header under the pointer
 * @property {boolean} [onEachPage] it is a kind of its own on each page
 * @property {boolean} [inEachTour] it depends on how messages are read or numbered, and so is pressed in every explorer
 * @property {number} [turn] higher ones are pressed later
 * @property {(element: any) => boolean} [fits] chooses among the controls of the kind
 * @property {(element: any) => any} [context] reads what `holds` needs to know of the control's surroundings
 * @property {() => string} [variant] tells apart the situations in which the kind is pressed
 * @property {(field: any) => string} [sample] the text to type
 */

/** @param {string[]} names */
const named = (...names) => (/** @type {Control} */ control) => names.includes(control.expectation.name ?? "");
/** @type {(a: unknown, b: unknown) => boolean} */
const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);
/** @param {string} key */
const seqOf = (key) => Number(key.split(":").at(-1));
/** @type {(before: Look, now: Look) => string} */
const addedCondition = (before, now) => now.filter.replace(before.filter, "");
/** @param {Element} element */
const isOnScreen = (element) => element?.checkVisibility() && element.getBoundingClientRect().top < innerHeight && element.getBoundingClientRect().bottom > 0;
const aMinuteAgo = () => new Date(Date.now() - 60000).toISOString().slice(0, 19).replace("T", " ");
const inAnHour = () => new Date(Date.now() + 3600000).toISOString().slice(0, 19).replace("T", " ");

/**
 * How many of a cause's messages have a shared value, and how many do not, as its row says.
 * @param {any} link
 */
function shareOf(link) {
  const [count, whole] = link.closest("tr").querySelector(".of-these").title.split(" of ").map(numberIn);
  return { with: count, without: whole - count };
}

/**
 * Whether a list continues another: it has rows, and none of them is newer than the other's last.
 * @param {Look} older
 * @param {Look} newer
 */
function continues(older, newer) {
  const isRepeated = older.rows.some((key) => newer.rows.includes(key));
  return older.rows.length && !isRepeated && (newer.order || !(older.times[0] > newer.times.at(-1)));
}

/** @type {Expectation["holds"]} */
function changesWhatIsSeen(before, now, { first }) {
  const seen = ["page", "heading", "text", "opened", "scrolled", "settings", "toast", "copied", "download", "columns", "order", "message", "from", "to"];
  return first || seen.some((name) => !same(before[name], now[name]));
}

const sectionPages = { Failures: "failures", Messages: "list", Breakdown: "kinds", Queues: "queues", Views: "views", Activity: "activity", Inspect: "inspect" };

/** @type {(label: string) => string} */
const sectionOf = (label) => sectionPages[label.match(/Failures|Messages|Breakdown|Queues|Views|Activity|Inspect/)?.[0]];

/** @type {Expectation[]} */
const navigating = [
  ...Object.entries(sectionPages).map(([name, page]) => ({
    name, label: new RegExp(`^${name}`), selector: "header.top nav a", onEachPage: name === "Messages", inEachTour: ["Failures", "Breakdown"].includes(name), returns: true,
    does: `the page ${name}`,
    holds: (_, now) => now.page === page || (page === "list" && now.page === "cause"),
    then: (control, before) => control.element.matches("#sections a") && sectionOf(control.label) === before.page,
  })),
  {
    name: "first page", label: /first page$/, changes: ["queue", "filter"],
    does: "the first page, without a filter",
    holds: (_, now) => !now.filter && ["list", "failures", "queues"].includes(now.page),
  },
  {
    name: "all queues", label: /^All (sources|queues)$|^Live messages of all/, changes: ["queue", "filter"],
    does: "all queues",
    holds: (_, now) => now.queue === "" && selectingPages.includes(now.page),
    then: named("a queue"),
  },
  {
    name: "a queue", selector: ".picker nav a, .sources .name a[href^='/s/'], #opened a, .queue-page a.cause", changes: ["queue", "filter"], inEachTour: true,
    does: "that queue",
    holds: (_, now, { label }) => now.queue === label,
    then: named("all queues"),
  },
  {
    name: "skip", label: /^Skip to the content$/,
    does: "the focus in the content",
    holds: () => document.activeElement.closest("main, #cause"),
  },
  {
    // A filter on the page of a cause selects among its messages, and would hide the other causes.
    name: "all causes", label: /Back to Failures$/, changes: ["filter"],
    does: "the causes",
    holds: (_, now) => now.page === "failures",
  },
  {
    name: "back", label: /^(‹ )?Back to (?!the list)/,
    does: "another page",
    holds: (before, now, { label }) => now.page !== before.page && now.page === (sectionOf(label) ?? now.page),
  },
  {
    name: "manual", selector: "a[href^='/help'], .manual a[href^='#']",
    does: "the manual, at the section that the link names",
    holds: (_, now) => now.page === "help" && (!location.hash || isOnScreen($(":target"))),
  },
  {
    name: "cause", selector: ".failures a.cause, .small-causes a", narrows: true, inEachTour: true,
    does: "the messages of that group",
    holds: (_, now) => ["cause", "list"].includes(now.page) && now.rows.length,
    then: named("all causes"),
  },
];

/** @type {Expectation[]} */
const listing = [
  {
    name: "older", label: /^Older$/, selector: ".pager a", inEachTour: true,
    does: "the messages before the last row",
    holds: (before, now) => continues(now, before) && same(before.columns, now.columns),
    then: named("newer", "newest"),
  },
  {
    name: "newer", label: /^Newer$/, selector: ".pager a",
    does: "the messages after the first row",
    holds: (before, now) => continues(before, now),
    then: named("older"),
  },
  {
    name: "next sorted", label: /^Next$/, selector: ".pager a",
    does: "other messages, in the same order",
    holds: (before, now) => now.order === before.order && now.rows.length && !now.rows.some((key) => before.rows.includes(key)),
    then: named("first sorted"),
  },
  {
    name: "first sorted", label: /^First$/, selector: ".pager a",
    does: "the first page, in the same order",
    holds: (before, now) => now.order === before.order && now.rows.length && !/[?&](before|after)=/.test(now.url),
  },
  {
    name: "next steps", label: /^Next steps$/,
    does: "the last row, and the steps after it",
    holds: (before, now) => now.rows.length > 1 && !now.rows.slice(1).some((key) => before.rows.includes(key)),
  },
  {
    name: "newest", label: /^(Newest|Newest messages|newest first)$/,
    does: "the newest messages",
    holds: (before, now) => now.rows.length && !now.order && !(now.times[0] < Math.max(...before.times)) && !/[?&](before|after|steps)=/.test(now.url),
    then: named("older"),
  },
  {
    name: "not shown", label: /messages? not shown$/, inEachTour: true,
    does: "the messages between the rows around it",
    holds: (before, now) => now.rows.length && !before.rows.includes(now.rows[0]),
    then: named("older"),
  },
  {
    name: "row", selector: "#rows [data-seq] th a", context: (link) => link.closest("tr").dataset.seq, inEachTour: true,
    does: "that message, beside the same rows",
    holds: (before, now, { context }) => now.message === context && now.rows.includes(context),
    then: named("close"),
  },
  ...[["sort by time", "th.time a"], ["sort", "th a"]].map(([name, selector]) => ({
    name, selector, label: /^Sort all messages by/, family: "sort", inEachTour: true,
    does: "ascending order, then descending, then the newest first",
    holds: (before, now, { path }) => {
      const column = path || "time";
      const next = { [`${column} ascending`]: `${column} descending`, [`${column} descending`]: "" };
      return now.order === (next[before.order] ?? `${column} ascending`) && now.rows.length && same(before.columns, now.columns);
    },
    times: 3,
  })),
  {
    name: "remove column", label: /^Remove column/,
    does: "one column less",
    holds: (before, now, { path }) => !now.columns.includes(path) || before.columns.length === 1,
    then: named("reset columns"),
  },
  {
    name: "reset columns", label: /^Reset columns$/,
    does: "the automatic columns",
    holds: () => !parameter("cols") && !$("#reset-columns"),
  },
  {
    name: "column", label: /as a column/, onHeader: true, inEachTour: true,
    context: (element) => (element.closest("#names li") ? textOf($("bdi", element.closest("#names li"))) : ""),
    does: "that column, beside the others",
    holds: (before, now, { path, context }) => now.columns.some((column) => column.includes(path || context)) && before.shownColumns.every((column) => now.columns.includes(column)),
    then: named("reset columns"),
  },
  {
    name: "pause", label: /^Pause$|^Resume$|^Go live$|^pause or resume/, pages: ["list"], inEachTour: true,
    does: "rows that stand still while new ones are counted, or that move again",
    holds: (before, now, { arrivals }) => {
      if (!$("#live").checkVisibility()) return true; // a file has no feed
      if (before.feed === "Pause") return now.feed === "Resume" && (!arrivals || $("#pill").checkVisibility());
      return now.feed === "Pause" && (!arrivals || now.rows[0] !== before.rows[0]);
    },
  },
  {
    name: "show new", label: /^Show [\d,]+ new$|^show new messages$/, pages: ["list"], needs: ["pause"], inEachTour: true,
    does: "newer rows",
    holds: (before, now, { arrivals, first }) => first || !arrivals || now.rows[0] !== before.rows[0],
  },
];

/** @type {Expectation[]} */
const filtering = [
  {
    name: "choose a value", selector: "[data-is] > a.has", changes: ["filter"], context: (link) => link.parentElement.dataset.is,
    does: "a filter that has its condition, and its box ticked",
    holds: (_, now, { context }) => now.filter.includes(context) && $(".facet [aria-checked=true]"),
  },
  {
    name: "tick a value", selector: ".facet .check", changes: ["filter"],
    does: "another filter",
    holds: (before, now) => now.filter !== before.filter,
  },
  {
    name: "find a value", selector: ".among input", sample: () => "E",
    does: "only the values with that text, beside the chosen ones",
    holds: () => parameter("contain") === "E" && $$("#found > ul > [data-is]:not(.excluded) > [aria-checked=false]").every((box) => /e|…$/i.test(box.ariaLabel)),
  },
  {
    name: "more values", selector: "#names .more a", context: (link) => $$("li", link.closest(".values")).length,
    does: "more lines",
    holds: (_, __, { context }) => $$("#found li").length > context,
  },
  {
    name: "range", selector: ".between :is(input, button)", changes: ["filter"], sample: (field) => field.placeholder,
    does: "a filter with that bound, which its field shows",
    holds: (_, now, { typed }) => now.filter.includes(typed) && $$(".between input").some((field) => field.defaultValue === typed),
  },
  {
    name: "clear a choice", selector: "#names .clear", changes: ["filter"], context: (link) => link.ariaLabel,
    does: "a filter without that choice",
    holds: (before, now, { context }) => now.filter.length < before.filter.length && !$$("#names .clear").some((link) => link.ariaLabel === context),
  },
  {
    name: "search", label: /^Filter$|^Search$/, selector: "#filter *", changes: ["filter"], sample: () => "tenant = acme",
    does: "the messages that match the typed filter",
    holds: async (_, now, { typed }) => now.filter === typed && $("#rows") && (!now.rows.length || matches(now.rows[0], typed)),
  },
  {
    name: "exclude", label: /^Not |^Exclude this value$|^exclude its value$/, narrows: true, onHeader: true, times: 3, inEachTour: true,
    does: "a filter that leaves out the value",
    holds: async (before, now) => /<>|!=|NOT|IS NULL/.test(addedCondition(before, now)) && !(before.page === "message" && await matches(before.message, now.filter)),
  },
  {
    name: "only", label: /^Only messages|^Filter by (?!a field)|^filter by the|^Messages with this header$/, narrows: true, onHeader: true,
    does: "a filter that keeps the messages with it",
    holds: async (before, now, { path, first }) => (first || addedCondition(before, now)) && now.rows.length && now.filter.includes(path) && matches(before.page === "message" ? before.message : now.rows[0], now.filter),
  },
  {
    name: "only these", label: /^Only these/, changes: ["filter"], times: 1,
    does: "a part of the cause, with at least as many messages as it says",
    holds: async (_, now, { label }) => {
      const cause = parameter("cause");
      const whole = await countOf({ cause }); // first, so that arrivals cannot make it the larger one
      return now.total >= numberIn(label) && await countOf({ cause, q: now.filter }) < whole;
    },
  },
  {
    name: "shared value", selector: "table.shared a", changes: ["filter"],
    // A value that all messages have cannot tell its filter from one that matches everything.
    fits: (link) => shareOf(link).without > 0,
    context: shareOf,
    does: "the cause's messages with that value, and none of the others",
    holds: async (_, now, { context: share }) => {
      const cause = parameter("cause");
      const leftOut = await countOf({ cause }) - await countOf({ cause, q: now.filter });
      return now.page === "cause" && now.total >= share.with && leftOut >= share.without;
    },
  },
  {
    name: "queue of a cause", selector: "#cause-queues a", changes: ["filter"],
    does: "the cause's messages from that queue",
    holds: (_, now) => now.page === "cause" && now.filter && now.rows.length,
  },
  {
    name: "group", selector: ".kinds .why a, .kinds a[title='Show these messages'], #unrecorded, #names .bad a", narrows: true,
    does: "the messages that it counts",
    holds: (before, now, { first }) => (first || addedCondition(before, now)) && now.rows.length,
  },
  {
    name: "undecided", label: /may match too: show|that may match: hide/,
    does: "the list with those messages, or without them",
    holds: (_, now, { label }) => Boolean(parameter("damaged")) === label.includes("show"),
  },
  {
    name: "folded names", label: /^Show these names$/,
    does: "those names",
    holds: () => $$("#names > ul > li > .has").some((name) => isOnScreen(name) && textOf(name).startsWith("x-first-death-queue")),
  },
  {
    name: "remove condition", selector: ".chips a", changes: ["filter"],
    does: "the filter without that condition",
    holds: (before, now) => now.filter.length < before.filter.length,
  },
  {
    name: "clear", label: /^Clear the filter$|^clear it$/, changes: ["filter"],
    does: "no filter",
    holds: (_, now) => now.filter === "",
  },
  {
    name: "example", selector: "#help a.mono, .near a", changes: ["filter"],
    does: "that filter",
    holds: (_, now, { label }) => now.filter === label && !$("#q-error"),
  },
  {
    name: "follow", label: /^Follow /, changes: ["queue", "filter"],
    does: "the messages with that value in all queues",
    holds: (_, now) => now.queue === "" && now.filter && now.rows.length,
  },
  {
    name: "counted messages", selector: ".sources a", changes: ["queue", "filter"],
    does: "a list with its own selection",
    holds: (before, now) => now.url !== before.url && selectingPages.includes(now.page),
  },
  {
    name: "values", label: /^Values of |^Close the values$|^Count its values$|^Show the values$/, context: (link) => link.ariaExpanded === "true", inEachTour: true,
    does: "its values, or none if they were shown",
    holds: (before, now, { context: wasOpen }) => (wasOpen ? $$(".facet:not(#body-names)").length < before.url.split("facet=").length - 1 : $("#facet > .values")),
  },
  {
    name: "body fields", label: /^Fields of JSON bodies$|^Close the fields of JSON bodies$/, context: (link) => link.ariaExpanded === "true",
    does: "the fields of bodies, or none if they were shown",
    holds: (_, __, { context: wasOpen }) => (wasOpen ? !$("#body-names") : $("#body-names > .values")),
  },
  {
    name: "find a name", label: /^Find a header/, sample: () => "custom",
    does: "only the names with that text",
    holds: (_, now, { typed }) => $$("#names > ul > li > .has bdi").filter(isOnScreen).map(textOf).every((name, _, all) => all.length && name.toLowerCase().includes(typed)),
  },
];

/** @type {Expectation[]} */
const leaving = [
  {
    name: "failures with those that left", selector: ".failures #with-left", inEachTour: true,
    does: "the causes with the messages that left, or without them",
    holds: (_, now, { label }) => now.page === "failures" && Boolean(parameter("left")) === label.startsWith("Include"),
  },
  {
    name: "with those that left", label: /^(Include|Show) those that left$/, inEachTour: true,
    does: "a list that no longer offers to include them",
    holds: (_, now) => now.rows.length && parameter("left") && !textOf($("#with-left")).startsWith("Include"),
    then: named("without those that left"),
  },
  {
    name: "without those that left", label: /^Hide those that left$/, inEachTour: true,
    does: "a list that no longer offers to hide them",
    holds: () => !parameter("left") && !textOf($("#with-left")).startsWith("Hide"),
    then: named("with those that left"),
  },
  {
    name: "by whether they left", selector: "#left a", changes: ["filter"], inEachTour: true,
    does: "the filter's messages that left, or its others",
    holds: (before, now, { label }) => now.filter.endsWith(`$left = ${label === "show"}`) && now.filter.startsWith(before.filter.replace(/\$left = \w+$/, "")),
    then: (control, _, label) => named("by whether they left")(control) && control.label !== label,
  },
];

/** @type {Expectation[]} */
const timing = [
  {
    name: "bar", selector: "#chart a", inEachTour: true,
    does: "the messages of that bar",
    holds: (_, now) => now.rows.length && now.from && now.to,
    then: (control) => control.label === "5 min",
  },
  {
    name: "last minutes", label: /^\d+ (min|h|d)$/,
    does: "a range of that length, which ends now",
    holds: (before, now, { label }) => {
      const length = numberIn(label) * { n: 60, h: 3600, d: 86400 }[label.at(-1)] * 1000;
      const units = { h: 3600, m: 60, s: 1, d: 86400 };
      const age = [...now.from.matchAll(/(\d+)([dhms])/g)].reduce((sum, [, n, unit]) => sum + n * units[unit] * 1000, 0);
      const start = now.from.includes("T") ? Date.parse(now.from) : now.at - age;
      return !now.to && start >= before.at - length - 1000 && start <= now.at - length;
    },
    then: named("any time"),
  },
  {
    name: "since the start", label: /^since the last start$/, inEachTour: true,
    does: "the messages of this run",
    holds: (before, now) => now.from && !now.to && (now.rows.length || !before.rows.length),
    then: named("any time"),
  },
  {
    name: "any time", label: /^Any time$|^Clear the time range$/, role: "link",
    does: "no time range",
    holds: (_, now) => !now.from && !now.to,
  },
  {
    name: "from", label: /^From$|^Show$/, selector: ".range:not(.menu) *", sample: aMinuteAgo,
    does: "a range from that time",
    holds: (_, now, { typed }) => Date.parse(now.from) === Date.parse(`${typed}Z`),
    then: named("any time"),
  },
  {
    name: "until", label: /^Until$/, sample: inAnHour,
    does: "a range until that time",
    holds: (_, now, { typed }) => Date.parse(now.to) === Date.parse(`${typed}Z`),
    then: named("any time"),
  },
  { name: "against", label: /^or with the messages that match$/, sample: () => "tenant = acme", does: "a comparison", holds: (_, now, { typed }) => parameter("against") === typed },
  { name: "mark the moment", label: /^Mark this moment$/, does: "a link to what arrives from now on", holds: () => $("#since"), then: named("since the mark") },
  { name: "since the mark", selector: "#since", does: "a range from that time", holds: (_, now) => now.from && !now.to },
  { name: "clock", label: /^Times of$/, does: "another time in the rows", holds: (before) => parameter("time") !== parameter("time", before.url) },
  { name: "moment", selector: ".moments a", does: "what has changed since then", holds: () => parameter("since") },
  { name: "before and after", label: /^Compare before and after$|^Show$/, selector: ".kinds *", sample: aMinuteAgo, does: "a comparison", holds: () => parameter("since") },
];

/** @type {Expectation[]} */
const reading = [
  {
    name: "close", label: /^[Bb]ack to the list$/,
    does: "the list without the message",
    holds: (_, now) => !now.message && now.rows.length,
    then: named("row"),
  },
  {
    name: "older message", label: /^Older message/, inEachTour: true,
    does: "that message",
    holds: (before, now, { label }) => now.message !== before.message && (before.order || seqOf(now.message) === numberIn(label)),
    then: named("newer message"),
  },
  {
    name: "newer message", label: /^Newer message/,
    does: "that message",
    holds: (before, now, { label }) => now.message !== before.message && (before.order || seqOf(now.message) === numberIn(label)),
    then: named("older message"),
  },
  {
    name: "language", selector: "#inspector nav[aria-label=Clients] a",
    does: "the code for that client",
    holds: (_, now, { label }) => textOf($("#inspector nav[aria-label=Clients] [aria-current]")) === label,
  },
  {
    name: "order", label: /^(Wire order|A–Z|By size|By sender)$/,
    does: "the headers in that order",
    holds: (before, now, { label }) => now.message === before.message && textOf($("#message-menu [aria-current]")) === label,
  },
  {
    selector: "#inspector .tabs a",
    does: "that part of the same message",
    holds: (before, now, { label }) => now.message === before.message && now.part === label,
    then: (control, before) => control.element.matches("#inspector .tabs a") && control.label === before.part,
  },
  {
    name: "full page", label: /^Full page$|^Beside the list$|^toggle full page$/,
    does: "the same message with the list, or without it",
    holds: (before, now) => now.message.endsWith(seqOf(before.message)) && !before.rows.length !== !now.rows.length,
  },
  {
    name: "dialect", label: /^Read as$/, selector: "#inspector *",
    does: "the same message in another dialect",
    holds: (before, now) => now.message === before.message && parameter("dialect") !== parameter("dialect", before.url),
  },
  { name: "JSON", label: /^Typed JSON$/, does: "the message as JSON", holds: (before) => JSON.parse(textOf($("pre"))).seq === seqOf(before.message) },
  { name: "code", label: /^As code$/, does: "code that publishes it", holds: (before, now) => now.message === before.message && $("pre.code") },
  {
    name: "download", label: /^download the raw/,
    does: "a file",
    holds: (_, now) => now.download.endsWith("headers.bin"),
  },
  {
    name: "file", selector: "a[download]", times: 1, inEachTour: true,
    does: "a file of that kind",
    holds: (_, now, { href }) => now.download.endsWith(new URL(href, location.href).pathname.split(".").at(-1)),
  },
  {
    name: "copy path", label: /^[Cc]opy (the|its) path$/, onHeader: true,
    does: "the path in the clipboard",
    holds: (_, now, { path }) => now.copied === path,
  },
  {
    name: "copy link", label: /^Copy link$/,
    does: "a link to the message in the clipboard",
    holds: async (before, now) => now.copied.includes(`/m/${seqOf(before.message)}?`) && (await fetch(now.copied)).ok,
  },
  {
    name: "copy", label: /^[Cc]opy( the| its|$)|^(hex|ASCII|base64)$/, onHeader: true,
    does: "a text in the clipboard",
    holds: (_, now) => now.copied && /copied/.test(now.toast),
  },
  {
    name: "copy headers", selector: "#copy-headers", times: 1,
    does: "a JSON object in the clipboard",
    holds: (_, now) => now.copied.startsWith("{"),
  },
  { name: "bytes", label: /^go to the bytes$/, does: "the focus on the bytes", holds: () => document.activeElement.id === "hex" },
  {
    name: "mark", label: /^[Mm]ark (the message )?for comparison$/,
    does: "one mark more or less",
    holds: (before, now) => Math.abs(now.marked - before.marked) === 1,
  },
  {
    name: "compare marked", label: /^compare marked/, needs: ["mark", "next row"],
    does: "a comparison",
    holds: (_, now) => now.page === "diff",
  },
  {
    name: "compare by number", label: /^Message number$|^Compare$|^Add (a )?message|^of$/, selector: "form.compare *", sample: () => "2",
    does: "a comparison with that message",
    holds: (_, now) => now.page === "diff" && /Message 2\b/.test(textOf($("main"))),
  },
  {
    label: /same routing key$/, variant: () => ($("#inspector a[rel=next]") ? "" : " of the oldest"),
    does: "a comparison of two messages",
    holds: (_, now) => now.page === "diff" && $$("main a").filter((link) => /^Message \d/.test(textOf(link))).length === 2,
  },
  {
    name: "a message", selector: ".kinds td > a[href*='/m/'], main:not(.split) a[href*='/m/']", changes: ["queue"],
    does: "that message",
    holds: (_, now, { label }) => seqOf(now.message) === numberIn(label),
  },
];

/** @type {(before: Look, by: number) => string} */
const neighbour = (before, by) => before.rows[before.focusedRow ? before.rows.indexOf(before.focusedRow) + by : 0];
/** @type {(now: Look, key: string) => boolean} */
const isAt = (now, key) => now.focusedRow === key && (!now.message || now.message === key);

/** @type {Expectation[]} */
const keys = [
  {
    name: "next row", label: /^next row/, pages: ["list", "message"], needs: [], onEachPage: true, inEachTour: true,
    does: "the row below",
    holds: (before, now) => (before.focusedRow ? isAt(now, neighbour(before, 1)) : now.focusedRow),
  },
  {
    name: "previous row", label: /^previous row/, pages: ["list"], needs: ["last row"],
    does: "the row above",
    holds: (before, now) => isAt(now, neighbour(before, -1)),
    then: named("next row"),
  },
  { name: "first row", label: /^first row/, pages: ["list"], needs: ["last row"], does: "the first row", holds: (_, now) => isAt(now, now.rows[0]) },
  { name: "last row", label: /^last row/, pages: ["list"], needs: [], does: "the last row", holds: (_, now) => isAt(now, now.rows.at(-1)) },
  {
    name: "open", label: /^open the message/, pages: ["list"], needs: ["next row"],
    does: "the message in focus",
    holds: (before, now) => now.message === before.focusedRow,
    then: (control) => control.role === "key" && named("close")(control),
  },
  { name: "help", label: /^this panel$/, pages: ["list"], does: "the help, or none", holds: (before, now) => now.opened !== before.opened },
  { name: "edit", label: /^edit the filter/, pages: ["list"], times: 1, does: "the focus in the box", holds: () => document.activeElement.id === "q" },
  { name: "zone", label: /^times in UTC/, pages: ["list"], does: "the other zone", holds: (before, now) => now.settings.zone !== before.settings.zone },
  { name: "denser", label: /^denser rows/, pages: ["list"], does: "compact rows", holds: (_, now) => now.settings.density === "compact" },
  { name: "taller", label: /^taller rows/, pages: ["list"], does: "comfortable rows", holds: (_, now) => now.settings.density === "comfortable" },
];

/** @type {Expectation[]} */
const acting = [
  {
    name: "choose a row", selector: "#rows .pick input", inEachTour: true, turn: 0,
    variant: () => (pageName() === "message" && $("#rows .pick input").value ? " for an action" : ""),
    does: "one chosen row, and no other message",
    holds: (before, now) => textOf($("#chosen")) === "1 chosen" && $$("#rows :checked").length === 1 && now.message === before.message,
    then: named("clear the choice"),
  },
  {
    selector: "#choice :is(.takes > button, [name=move_to])", sample: () => "orders",
    does: "a plan for the chosen row",
    holds: (_, now) => now.page === "actions" && $$("#change [name=m]").filter((field) => field.value).length === 1,
    then: (control) => /^Cancel$/.test(control.label),
  },
  {
    name: "move without a target", selector: "#choice .sheet button", times: 1,
    does: "the focus on the missing queue",
    holds: () => document.activeElement.matches("[name=move_to]:invalid"),
  },
  { name: "clear the choice", selector: "#choice [type=reset]", does: "no chosen row", holds: (_, now) => !now.marked && !$("#rows :checked") },
  {
    family: "redrive", label: /^Redrive(…| all| these| \d)/, inEachTour: true,
    does: "a plan for as many messages as it says, or else for those of the list",
    holds: async (before, now, { label, href }) => {
      const selection = (url) => ["cause", "from", "to"].map((name) => parameter(name, url)).concat(Boolean(parameter("q", url) || parameter("filter", url)));
      if (now.page !== "actions" || !/\d/.test(label)) return now.page === "actions" && same(selection(href), selection(before.url));

      const mostArrivals = 200; // since the label was written
      const more = await countOf(Object.fromEntries(new URL(href, location.href).searchParams), before.queue) - numberIn(label);
      return more >= 0 && more < mostArrivals;
    },
    then: (control) => /^Cancel$/.test(control.label),
  },
  {
    name: "compare with live traffic", label: /^Compare with live traffic$/, inEachTour: true,
    does: "the progress of the copy, or its outcome",
    holds: (_, now) => now.page === "cause" && $("#live-comparison p"),
  },
  {
    name: "open a queue", selector: ".queue-page button.cause", changes: ["queue", "filter"],
    does: "that queue, or a question about it",
    holds: (_, now, { label }) => now.queue === label || textOf($("#ask")).includes(label),
  },
  {
    name: "copy an exchange", selector: "form:has([name=exchange]:required) :is([name=exchange], button)", changes: ["queue", "filter"], sample: () => "shop",
    does: "the copy, or a question about it",
    holds: (_, now, { typed }) => now.queue.includes(typed) || textOf($("#ask")).includes(typed),
  },
  {
    name: "binding key", selector: "form:has([name=exchange]:required) [name=key]", changes: ["queue", "filter"], sample: () => "#", times: 1,
    context: (field) => field.form.elements.exchange.value,
    does: "the copy of the exchange that is filled in, a question about it, or the focus on the missing exchange",
    holds: (_, now, { context: exchange }) => {
      if (!exchange) return document.activeElement.matches("[name=exchange]:invalid");
      return now.queue.includes(exchange) || $("form.ask [name=anyway]");
    },
  },
  {
    name: "send a copy", selector: "#send-copy", changes: ["queue", "filter"], times: 1,
    does: "the form for that message",
    holds: (before) => $("form#copy") && location.pathname.endsWith(`/m/${seqOf(before.message)}/send`),
  },
  {
    name: "back to the original", label: /^‹ Back to .*, message /, selector: "form#copy *", changes: ["queue", "filter"], times: 1,
    does: "that message",
    holds: (before, now) => before.url.includes(`/m/${seqOf(now.message)}/send`),
  },
  {
    name: "send the copy", selector: "#send", times: 1,
    does: "the broker's answer, and the form",
    holds: () => $("#result") && textOf($("#send")).startsWith("Send again"),
  },
  {
    name: "edit the copy", selector: "form#copy :is(input, select, textarea)", times: 1,
    context: (field) => [field.name, field.type === "checkbox" ? field.checked : field.value, $("#result")?.textContent],
    does: "another value in the field, and no further send",
    holds: (_, __, { typed, context: [name, was, result] }) => {
      const isChanged = (field) => {
        if (field.matches("textarea, [type=text]")) return field.value.trim() === typed;
        return (field.type === "checkbox" ? field.checked : field.value) !== was;
      };
      return $$(`form#copy [name="${name}"]:not([type=hidden])`).some(isChanged) && [undefined, result].includes($("#result")?.textContent);
    },
  },
  {
    name: "add or remove a header", selector: "#add-header, .added button", times: 1, context: () => $$(".added").length,
    does: "a row more or less",
    holds: (_, __, { context }) => Math.abs($$(".added").length - context) === 1,
  },
  {
    name: "close a queue", label: /^Close ./, selector: "#opened *", turn: 2,
    does: "one open queue less",
    holds: (_, now, { label }) => !$$("#opened button").some((button) => button.ariaLabel === label),
  },
  {
    name: "a queue that a search names", selector: "#left-out .named a", changes: ["queue", "filter"],
    does: "the page of that queue, or the question before it is read",
    holds: (_, now) => now.queue || $("form.ask"),
  },
  {
    name: "choose a queue to search", selector: ".choice-table [type=checkbox]", context: (box) => [box.value, box.checked],
    does: "the opposite state of its box",
    holds: (_, __, { context: [value, was] }) => $$(".choice-table [type=checkbox]").find((box) => box.value === value).checked !== was,
  },
  {
    name: "search for messages", selector: "#search-messages", changes: ["queue", "filter"],
    does: "the search in all queues",
    holds: (_, now) => now.page === "list" && now.filter && now.queue === "",
  },
  {
    name: "find a queue", selector: "form.q:not(#filter) *", sample: () => "orde",
    does: "only the queues with that text",
    holds: (_, now, { typed }) => $$("main .cause").length && $$("main .cause").every((queue) => textOf(queue).includes(typed)),
  },
];

/** @type {Expectation[]} */
const arranging = [
  {
    name: "group by", label: /^(Cause|Queue|Publisher|Routing key)$/, selector: ".failures *", fits: (link) => !textOf(link.closest("details")).includes(`by: ${textOf(link).toLowerCase()}`),
    does: "other groups",
    holds: (before, now) => now.page === "failures" && parameter("by") !== parameter("by", before.url),
    then: (control, _, label) => named("group by")(control) && control.label !== label,
  },
  {
    name: "group by a name", label: /^Header, property|^Show$/, selector: ".failures .menu *", sample: () => "tenant",
    does: "groups by that header",
    holds: (_, now, { typed }) => now.text.includes(`Group by: ${typed}`),
  },
  {
    name: "save a view", selector: "#save *", sample: () => "Mine",
    does: "a view of that name",
    holds: (_, now, { typed }) => $$("#own a").some((link) => textOf(link) === typed),
    then: named("a view"),
  },
  { name: "a view", selector: "#own a", does: "the saved list", holds: (_, now) => now.page === "list" },
  {
    name: "inspect", selector: "form.paste :is(textarea, select, button)", sample: () => "000000100674656e616e74530000000461636d65",
    does: "the header in those bytes",
    holds: () => $('#tree [data-path="tenant"]'),
  },
  {
    role: "choice", selector: "#display *", context: (input) => [input.name, input.value],
    does: "that setting",
    holds: (before, now, { context: [name, value] }) => now.settings[name] !== before.settings[name] && (now.settings[name] ?? value) === value,
    then: (control, _, label) => control.element.defaultChecked && $$("label", control.element.closest("fieldset")).some((other) => textOf(other) === label),
  },
  {
    name: "menu", role: "menu", selector: ".range > *", context: (summary) => summary.parentElement.open,
    does: "an open menu, or a closed one if it was open",
    holds: (_, now, { context: wasOpen }) => Boolean($("details.range[open]")) !== wasOpen,
  },
  {
    name: "fold", role: "menu", context: (summary) => summary.parentElement.open,
    does: "its content, or less if it was open",
    holds: (before, now, { context: wasOpen }) => now.opened - before.opened === (wasOpen ? -1 : 1),
  },
  {
    name: "dialog", selector: "[popovertarget]", context: (button) => [button.getAttribute("popovertarget"), button.popoverTargetElement.matches(":popover-open")],
    does: "an open dialog, or a closed one if it was open",
    holds: (_, now, { context: [id, wasOpen] }) => $(`#${id}`).matches(":popover-open") !== wasOpen,
  },
];

/** @type {Expectation[]} */
const expectations = [
  ...keys, ...leaving, ...timing, ...arranging, ...acting, ...navigating, ...listing, ...filtering, ...reading,
  { inEachTour: true, does: "a visible effect", holds: changesWhatIsSeen },
];

/** @param {Pick<Control, "element" | "role" | "label" | "title">} control */
function expectationOf({ element, role, label, title }) {
  return expectations.find((e) => (!e.role || e.role === role) &&
    (!e.label || e.label.test(label) || e.label.test(title)) &&
    (!e.selector || (role !== "key" && element.matches(e.selector))));
}
