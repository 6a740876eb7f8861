// @ts-check
// Enter on the tab of a section leads into it, which spares the Tabs through the sections above.
import { $ } from "./dom.js";
import { currentSection } from "./message-sections.js";

/** Moves the focus to the first field of the current section, or to its text. The pane has scrolled there already. */
export function focusSection() {
  const section = currentSection() ?? $("#inspector .panes");
  const stops = ["#tree tr[tabindex='0']", ".content > [data-path]", ".content", "a[href], button"];
  stops.map((stop) => $(stop, section)).find((element) => element?.offsetParent)?.focus({ preventScroll: true });
}
