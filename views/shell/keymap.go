package shell

import "strings"

// Shortcut is one row of the keyboard table. Do names the action for the script, which reads the
// table out of the help dialog, so a key that is not here does nothing.
type Shortcut struct {
	Keys    []string // as KeyboardEvent.key names them; "g g" is a sequence
	Do      string
	Meaning string
}

// Keymap is the keyboard table.
func Keymap() []Shortcut {
	return []Shortcut{
		{[]string{"j", "ArrowDown"}, "next", "next row"},
		{[]string{"k", "ArrowUp"}, "previous", "previous row"},
		{[]string{"Enter"}, "open", "open the message"},
		{[]string{"o"}, "full", "toggle full page"},
		{[]string{"Escape"}, "back", "back to the list"},
		{[]string{"g g"}, "first", "first row"},
		{[]string{"G"}, "last", "last row"},
		{[]string{"/"}, "query", "edit the filter"},
		{[]string{"f"}, "filter", "filter by the focused header"},
		{[]string{"F"}, "exclude", "exclude its value"},
		{[]string{"c"}, "column", "show it as a column"},
		{[]string{"y"}, "copy", "copy its value"},
		{[]string{"Y"}, "copy-path", "copy its path"},
		{[]string{"d"}, "download", "download the raw headers"},
		{[]string{"h"}, "hex", "go to the bytes"},
		{[]string{" "}, "pause", "pause or resume the live feed"},
		{[]string{"u"}, "show-new", "show new messages"},
		{[]string{"x"}, "mark", "mark for comparison"},
		{[]string{"="}, "diff", "compare marked messages"},
		{[]string{"t"}, "zone", "times in UTC or local"},
		{[]string{"["}, "denser", "denser rows"},
		{[]string{"]"}, "roomier", "taller rows"},
		{[]string{"?"}, "help", "this panel"},
	}
}

func (s Shortcut) keys() string { return strings.Join(s.Keys, "\n") }

func keyWords(key string) string {
	switch key {
	case " ":
		return "space"
	case "Escape":
		return "Esc"
	case "ArrowDown":
		return "↓"
	case "ArrowUp":
		return "↑"
	default:
		return key
	}
}
