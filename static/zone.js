// The server writes every time, in the zone of the URL or of the cookie that prefs.js sets.
import { $$, root } from "./dom.js";

/** A time of the day as the page shows it. */
export function moment(t) {
  const page = new URL(location).searchParams.get("tz") || "UTC";
  return t.toLocaleTimeString("en-GB", { timeZone: root.dataset.zone === "local" ? undefined : page });
}

// A URL must mean the same range in a colleague's browser.
document.addEventListener("formdata", ({ target, formData }) => {
  for (const { type, name, value } of root.dataset.zone ? target.elements : []) {
    const isTime = type === "datetime-local" || (type === "text" && ["from", "to"].includes(name));
    const [, day, clock = "0:00"] = (isTime && /^\s*([\d-]{10})(?:[ T]([\d:.]+))?\s*$/.exec(value)) || [];
    const local = day && new Date(`${day} ${clock}`); // a date alone would be in UTC
    if (day && local.getDate() === +day.slice(8) && formData.get(name) === value) formData.set(name, local.toISOString());
  }
});

/** How far a moment is from now, as the server says it; "" where that does not change any more. */
function ago(t) {
  const d = Math.round((Date.now() - t) / 1000);
  const a = Math.abs(d);
  if (a < 2) return d < 0 ? "now" : "just now";
  const unit = [["d", 86400], ["h", 3600], ["min", 60], ["s", 1]].find(([, size]) => a >= 2 * size || size === 1);
  if (a >= 2 * 365 * 86400) return "";
  const text = `${Math.floor(a / unit[1])} ${unit[0]}`;
  return d < 0 ? `in ${text}` : `${text} ago`;
}
setInterval(() => {
  for (const element of $$("time.ago")) element.textContent = ago(new Date(element.dateTime)) || element.textContent;
}, 5000);

document.addEventListener("mouseover", (event) => {
  const element = event.target.closest?.("time[datetime]");
  if (!element) return;
  const t = new Date(element.dateTime);
  element.title = `${element.dateTime}\n${t.toLocaleString("sv", { timeZoneName: "longOffset" }).replace("GMT", "UTC").replace("−", "-")}\n${ago(t)}`;
});
