package framework

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// BodyDeadline returns the deadline of a task in version 1 of Celery's protocol, or nil. Such a task has no header of
// its own, and its body is an object with its name, its id and its arguments. JSON and MessagePack are read.
func BodyDeadline(m archive.Message, headers fieldtable.Table) *Deadline {
	deadline := &Deadline{Framework: "Celery", BodyField: "expires"}
	_, compressed := headers.Get("compression")
	if !compressed && !bytes.Contains(m.Body(), []byte(deadline.BodyField)) { // which spares nearly every body its decoding
		return nil
	}

	var task map[string]json.RawMessage
	if json.Unmarshal(query.DocumentOf(m, 1).Text, &task) != nil {
		return nil
	}
	isText := func(name string) bool { return bytes.HasPrefix(task[name], []byte(`"`)) }
	hasArguments := task["args"] != nil || task["kwargs"] != nil
	value := task[deadline.BodyField]
	if !isText("task") || !isText("id") || !hasArguments || value == nil || string(value) == "null" {
		return nil
	}

	var text string
	_ = json.Unmarshal(value, &text) // any other value is no time
	at, isTime := parseCeleryTime(text)
	deadline.At = at
	deadline.Empty = slices.Contains([]string{`""`, "0", "false", "[]", "{}"}, string(value))
	deadline.Unreadable = !isTime && !deadline.Empty
	return deadline
}
