// Directs the pointer and the keyboard to a control, and judges what the press has done.

/**
 * @typedef {{id: number, kind: string, label: string, arrivals: boolean, follows: number}} Press
 * @typedef {{do: string, x?: number, y?: number, text?: string, why?: string}} Move
 * @typedef {{kind: string, label: string, title: string, href: string, path: string, typed: string, expectation: number,
 *   before: Look, first?: Look, arrivals: boolean}} Pressed what is kept of a press, also for the next page
 */

/** @type {(id: number) => Pressed | null} */
const pressed = (id) => JSON.parse(sessionStorage.getItem(`pressed ${id}`) ?? "null");

/**
 * How far the current press has come.
 * @type {{press?: Press, control?: Control, target?: Element, typed?: string, since?: number, isWaiting?: boolean, hasChosen?: boolean}}
 */
let aim = {};
let pointer = { x: -1, y: -1 };

function record() {
  const { press, control, typed } = aim;
  const { element, kind, label, title, expectation } = control;
  copied = toast = "";
  const subject = control.key ? $("#tree tr[data-path]:hover") : element;
  sessionStorage.setItem(`pressed ${press.id}`, JSON.stringify({
    kind, label, title, typed,
    href: element.getAttribute("href") ?? element.form?.getAttribute("action") ?? "",
    path: subject?.closest("[data-path]")?.dataset.path ?? subject?.closest("[data-column]")?.dataset.column ?? "",
    context: expectation.context?.(element),
    expectation: expectations.indexOf(expectation),
    arrivals: press.arrivals,
    before: look(),
    first: pressed(press.follows)?.before,
  }));
}

// A live page may move between aiming and clicking. A click that lands elsewhere is therefore dropped, and made again.
let hasMissed = false;
for (const type of ["pointerdown", "pointerup", "click"]) {
  addEventListener(type, (/** @type {any} */ event) => {
    const { press, control, target } = aim;
    if (!target || !event.isTrusted || !event.pointerType) return;

    if (type === "pointerdown") hasMissed = false;
    if (type !== "click") hasMissed ||= !target.contains(document.elementFromPoint(event.x, event.y));
    if (hasMissed) {
      event.preventDefault();
      event.stopImmediatePropagation();
      sessionStorage.removeItem(`pressed ${press.id}`);
    } else if (type === "pointerdown" && target === clickedPart(control) && control.role !== "field") {
      record();
    }
    if (type === "click") aim.target = undefined;
  }, true);
}

/** @param {Control} control */
const clickedPart = ({ element }) => (element.matches("[type=radio], [type=checkbox]") && element.labels[0]) || element;

/**
 * Returns the control that has to be clicked before another one can be seen.
 * @param {Element} element
 * @returns {Element | undefined}
 */
function closedAround(element) {
  const around = element.matches("summary") ? element.parentElement.parentElement : element;
  const closed = around.closest("details:not([open]), [popover]:not(:popover-open)");
  const opener = closed && (closed.matches("details") ? $("summary", closed) : openerOf(closed));
  return opener && (closedAround(opener) ?? opener);
}

/**
 * Returns a point at which an element is on top.
 * @param {Element} element
 */
function pointOf(element) {
  const points = [...element.getClientRects()].flatMap((box) => [0.5, 0.15, 0.85].map((part) => (
    { x: Math.round(box.x + Math.min(box.width, 200) * part), y: Math.round(box.y + box.height / 2) })));
  return [pointer, ...points].find(({ x, y }) => element.contains(document.elementFromPoint(x, y)));
}

/**
 * @param {Element} element
 * @returns {Move | undefined} nothing if the pointer is on it
 */
function approach(element) {
  let shown = element;
  while (!shown.checkVisibility()) shown = shown.previousElementSibling?.matches(".has") ? shown.previousElementSibling : shown.parentElement;
  if (!pointOf(shown)) shown.scrollIntoView({ block: "center", inline: "nearest", behavior: "instant" });

  const point = pointOf(shown);
  if (!point && $("details.range[open], :popover-open")) return { do: "keys", text: "Escape", why: "a menu covers it" };
  if (!point) return { do: "wait", why: "something covers it" };
  if (point === pointer) return shown === element ? undefined : { do: "wait", why: "pointing at its row does not show it" };

  pointer = point;
  return { do: "point", ...point, why: "it moves" };
}

/**
 * @param {Element} element
 * @returns {Move}
 */
function click(element) {
  const approaching = approach(element);
  aim.target = approaching ? undefined : element;
  return approaching ?? { do: "click", ...pointer, why: "clicks do not reach it" };
}

/**
 * @param {string} keys
 * @returns {Move}
 */
function finishWith(keys) {
  record();
  return { do: "keys", text: keys };
}

/**
 * @param {any} field
 * @param {Expectation} expectation
 * @returns {Move | undefined} nothing if it has its text
 */
function fill(field, expectation) {
  if (aim.typed !== undefined) return undefined;
  if (document.activeElement !== field) return click(field);

  aim.typed = expectation.sample?.(field) ?? "1";
  // What to type into a date depends on the browser's language.
  if (field.type === "datetime-local") return void (field.value = aim.typed.replace(" ", "T"));
  field.select();
  return { do: "type", text: aim.typed };
}

/**
 * @param {Control} control
 * @returns {Move}
 */
function operate(control) {
  const { element, role, key, expectation } = control;
  if (role === "key") {
    const header = expectation.onHeader && ($('#tree [data-path="customer"] .name') ?? $("#tree [data-path] .name"));
    return (header && approach(header)) || finishWith(key);
  }

  const opener = closedAround(element);
  if (opener) return click(opener);

  if (element.matches("select")) return choose(element, expectation);
  if (element.matches(".skip")) {
    element.focus();
    return finishWith("Enter");
  }

  const field = role === "field" ? element : fieldOf(element);
  const filling = field && fill(field, expectation);
  if (filling) return filling;
  if (element.matches("textarea")) submitterOf(element)?.focus();
  return role === "field" ? finishWith("Enter") : click(clickedPart(control));
}

/**
 * Chooses the next option, and submits the form if that takes a button.
 * @param {HTMLSelectElement} select
 * @param {Expectation} expectation
 * @returns {Move}
 */
function choose(select, expectation) {
  const required = $("input[required], textarea", select.form);
  const filling = required && fill(required, expectation);
  if (filling) return filling;

  const submitter = submitterOf(select);
  if (aim.hasChosen) {
    submitter.focus();
    return finishWith("Enter");
  }

  select.focus();
  aim.hasChosen = Boolean(submitter);
  const key = select.selectedIndex + 1 < select.length ? "ArrowDown" : "Home";
  return submitter ? { do: "keys", text: key } : finishWith(key);
}

/** @param {any} field */
const submitterOf = (field) => $$("button[type=submit]:not([name])", field.closest(".sheet, form")).find((button) => button.checkVisibility());

/**
 * Returns the first field that a button submits.
 * @param {any} button
 */
function fieldOf(button) {
  if (!button.matches("button[type=submit]:not([name])")) return undefined;
  return $("textarea, input:not([type=hidden], [type=file], [type=radio])", button.closest(".sheet, form")) ?? undefined;
}

/**
 * @param {Press} press
 * @returns {Promise<Move>}
 */
async function move(press) {
  if (pressed(press.id)) return { do: "finish" };
  if (unrest() || aim.isWaiting) await nextPoll();
  if (unrest()) return { do: "wait", why: unrest() };

  if (aim.press?.id !== press.id) aim = { press, since: Date.now() };
  const { element, key } = aim.control ?? {};
  const isOfKind = (control) => control.kind === press.kind;
  if (element?.isConnected && isOfKind(describe(element, key))) {
    aim.control = describe(element, key);
  } else {
    const all = allControls();
    aim.control = firstControl((control) => isOfKind(control) && control.label === press.label, all) ?? firstControl(isOfKind, all);
  }

  // A page fetches some of its parts after it has loaded.
  const next = aim.control ? operate(aim.control) : { do: Date.now() - aim.since > 3000 ? "give up" : "wait" };
  aim.isWaiting = next.do === "wait";
  return next;
}

/**
 * @param {Pressed} press
 * @param {Look} now
 * @param {Expectation} expectation
 */
function lostSelection({ before, first }, now, expectation) {
  const { changes = [] } = expectation;
  const from = selectingPages.includes(before.page) ? before : expectation.returns && first;
  if (!from || !selectingPages.includes(from.page) || !selectingPages.includes(now.page)) return "";

  if (!changes.includes("queue") && now.queue !== from.queue) return `the queue is "${now.queue}", and was "${from.queue}"`;
  // A click on a value rewrites the condition on its own header.
  const [header] = from.filter.split(" ");
  const kept = expectation.onHeader && now.filter.startsWith(`${header} `) ? header : from.filter;
  const keepsFilter = expectation.narrows ? now.filter.includes(kept) : now.filter === from.filter;
  return keepsFilter || changes.includes("filter") ? "" : `the filter is "${now.filter}", and was "${from.filter}"`;
}

/**
 * @param {Look} before
 * @param {Look} now
 */
function difference(before, now) {
  const brief = (value) => JSON.stringify(value)?.replace(/(nobody-)+/g, "…").slice(0, 160);
  const changed = Object.keys(now).filter((name) => !["at", "times", "text"].includes(name) && brief(before[name]) !== brief(now[name]));
  return changed.map((name) => `\n${name}: ${brief(before[name])} → ${brief(now[name])}`).join("");
}

/**
 * @param {number} id
 * @param {string} download
 * @returns {Promise<Finding>}
 */
async function verdict(id, download) {
  const resting = await rest();
  if (resting.problem) return resting;

  const press = pressed(id);
  const expectation = expectations[press.expectation];
  const now = { ...look(), download };
  const at = ` after "${press.label}" at ${press.before.url.replace(/(nobody-)+/g, "…")}${difference(press.before, now)}`;
  const [{ responseStatus }] = /** @type {any[]} */ (performance.getEntriesByType("navigation"));
  if (responseStatus >= 400 || $(".problem .code")) return { problem: `"${textOf($(".problem") ?? document.body)}"${at}`, final: true };

  const holds = await expectation.holds(press.before, now, press);
  const problem = holds ? lostSelection(press, now, expectation) : `want: ${expectation.does}`;
  if (problem) await nextPoll();
  return { problem: problem && problem + at };
}

/**
 * Chooses what to press after a press: its opposite, or else the same again.
 * @param {number} id
 * @param {number} earlier how many presses of the series came before that one
 */
function sequel(id, earlier) {
  const { kind, label, expectation, arrivals, before } = pressed(id);
  const { then, times = 2 } = expectations[expectation];
  const all = earlier + 1 < times ? allControls() : [];
  const opposite = firstControl((control) => then?.(control, before, label), all);
  const next = opposite ?? firstControl((control) => control.kind === kind, all);
  return { kind: next?.kind ?? "", label: opposite?.label ?? label, arrivals: arrivals && before.url === location.href, follows: id };
}
