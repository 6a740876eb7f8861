package contract

import (
	"encoding/base64"
	"encoding/json"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// kindOf is the property type of a message.
func kindOf(m archive.Message) string {
	for p, err := range m.Header().All() {
		if err != nil {
			break
		}
		if text, ok := p.Text(); ok && p.Name == "type" && !m.RemovedWithin(p.Offset, p.End) {
			return string(text)
		}
	}
	return ""
}

// headers is the header table as JSON has it, and the names whose values were removed. Of equal
// names the first counts. A message without the property has no headers. ok is false where the
// table is damaged.
func headers(m archive.Message, d *fieldtable.Dialect) (value map[string]any, removed map[string]bool, ok bool) {
	encoded, some := m.HeaderTable()
	if !some {
		return map[string]any{}, nil, m.Header().Valid() == nil
	}
	table := fieldtable.View(encoded, d)
	if table.Valid() != nil {
		return nil, nil, false
	}
	if m.Redacted() {
		removed = map[string]bool{}
		base := m.Header().HeaderTableOffset()
		for f := range table.All() {
			if m.RemovedWithin(base+f.End-len(f.Value.Raw()), base+f.End) {
				removed[string(f.Name)] = true
			}
		}
	}
	return object(table), removed, true
}

func object(t fieldtable.Table) map[string]any {
	all := map[string]any{}
	for f := range t.All() {
		if _, twice := all[string(f.Name)]; !twice {
			all[string(f.Name)] = element(f.Value)
		}
	}
	return all
}

// element is a value as JSON has it: octets as base64, timestamps as the number on the wire. NaN
// and the infinities, which JSON has not, are text.
func element(v fieldtable.Value) any {
	if t, ok := v.Table(); ok {
		return object(t)
	}
	if a, ok := v.Array(); ok {
		all := []any{}
		for one := range a.All() {
			all = append(all, element(one))
		}
		return all
	}
	if b, ok := v.Bool(); ok {
		return b
	}
	if text, ok := v.Text(); ok {
		return string(text)
	}
	if octets, ok := v.Bytes(); ok {
		return base64.StdEncoding.EncodeToString(octets)
	}
	if n, ok := v.Int64(); ok {
		return json.Number(strconv.FormatInt(n, 10))
	}
	if n, ok := v.Uint64(); ok {
		return json.Number(strconv.FormatUint(n, 10))
	}
	if v.Kind() == fieldtable.KindVoid {
		return nil
	}
	if t, ok := v.Timestamp(); ok {
		return json.Number(strconv.FormatInt(t.Value, 10))
	}
	text := string(v.AppendText(nil)) // a float or a decimal
	if _, err := strconv.ParseFloat(text, 64); err != nil || text[len(text)-1] > '9' {
		return text
	}
	return json.Number(text)
}
