package answer

import (
	"fmt"
	"io"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/contract"
)

// mostNoted is for how many messages the broken rules go to standard error.
const mostNoted = 20

// Violations names the rules of a contract that the listed messages break.
type Violations struct {
	Contract *contract.Contract
	// Notes gets them if the format has no place for them.
	Notes io.Writer

	noted int
}

// text returns the rules in one line, or "".
func (v *Violations) text(m archive.Message, d *fieldtable.Dialect) string {
	broken, _ := v.Contract.Violations(m, d)

	var rules []string
	for _, rule := range broken {
		rules = append(rules, joinKnown(": ", rule.Path, rule.Text))
	}

	text := strings.Join(rules, "; ")
	if len(text) > maxCellBytes {
		return text[:maxCellBytes] + "…"
	}
	return text
}

// addTo gives a JSON object the member "violations".
func (v *Violations) addTo(object []byte, m archive.Message, d *fieldtable.Dialect) []byte {
	broken, _ := v.Contract.Violations(m, d)

	object = append(typedjson.AppendMember(object[:len(object)-len("}")], "violations"), '[')
	for _, rule := range broken {
		object = appendObject(typedjson.AppendNext(object), []string{"path", "text"}, []cell{optional(rule.Path), {text: rule.Text}})
	}
	return append(object, "]}"...)
}

// note is for the formats that other programs read back, whose fields stay as they are.
func (v *Violations) note(m archive.Message, d *fieldtable.Dialect) {
	if v.noted > mostNoted {
		return
	}
	rules := v.text(m, d)
	if rules == "" {
		return
	}

	v.noted++
	if v.noted > mostNoted {
		_, _ = fmt.Fprintln(v.Notes, "headerglass: --format flat or table names the rules that the other messages break")
		return
	}
	_, _ = fmt.Fprintf(v.Notes, "headerglass: message %d: %s\n", m.Seq(), printable(rules))
}
