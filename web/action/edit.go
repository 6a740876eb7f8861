package action

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// Edits are changes to the headers of redriven messages. The zero value changes nothing.
type Edits struct {
	list       []headeredit.Edit
	properties []string // to remove
}

// edit is an edit, and how the plan shows it.
type edit struct {
	headeredit.Edit
	shown actionplan.ChangeKind
}

// ParseEdits reads NAME=VALUE or NAME:TYPE=VALUE for each header to set, NAME:TYPE for each to convert, and the names
// of the headers and $properties to remove. A name with double quotes is a path, as in a filter: "laravel".attempts.
func ParseEdits(sets, unset []string) (e Edits, err error) {
	for _, text := range sets {
		one, err := headeredit.ParseSet(text)
		if err != nil {
			return e, InvalidOption("set", err.Error())
		}
		if slices.ContainsFunc(e.list, one.SamePath) {
			return e, InvalidOption("set", fmt.Sprintf("header %s is changed twice", one.Name))
		}
		e.list = append(e.list, one)
	}
	for _, name := range unset {
		if property, ok := strings.CutPrefix(name, "$"); ok {
			if wire.FlagOf(property) == 0 || property == "headers" {
				return e, InvalidOption("unset", name+" is not a property that can be removed")
			}
			e.properties = append(e.properties, property)
			continue
		}
		one := headeredit.Edit{Kind: headeredit.Unset, Name: name}
		if one.Path, err = headeredit.ParseName(name); err != nil {
			return e, InvalidOption("unset", err.Error())
		}
		if i := slices.IndexFunc(e.list, one.SamePath); i < 0 {
			e.list = append(e.list, one)
		} else if e.list[i].Kind != headeredit.Unset {
			return e, InvalidOption("unset", fmt.Sprintf("header %s is changed twice", name))
		}
	}
	return e, nil
}

// words returns the edits as the journal records them. They are a stored format: a repeated command finds the action
// that it continues by them.
func (e *Edits) words() (list []string) {
	for _, one := range e.list {
		if one.Kind == headeredit.Unset {
			list = append(list, "unset "+one.Name)
		} else {
			list = append(list, edit{Edit: one}.describe())
		}
	}
	for _, property := range e.properties {
		list = append(list, "unset $"+property)
	}
	return list
}

// unmatched names the edits that apply to no message of the plan, which is most often a misspelling.
func (e *Edits) unmatched(p *queuePlan) (notes []string) {
	if p.Changes[actionplan.Change{Text: furtherChanges}] > 0 || len(p.targets) == 0 { // not every change is counted
		return nil
	}
	for _, one := range e.list {
		if one.Kind == headeredit.Unset && len(one.Path) == 1 && addedByRedrive(one.Path[0].Name) { // it keeps the header from being added
			continue
		}
		typed, _ := one.Aliased()
		if p.Changes[edit{Edit: one}.change()] > 0 || p.Changes[edit{Edit: typed}.change()] > 0 {
			continue
		}
		note := fmt.Sprintf("No message has the header %s, so that edit matches nothing.", one.Name)
		if before, after, dotted := strings.Cut(one.Name, "."); dotted && len(one.Path) == 1 {
			note += fmt.Sprintf(" A nested header is written %q.%s.", before, after)
		}
		notes = append(notes, note)
	}
	for _, property := range e.properties {
		if p.Changes[actionplan.Change{Text: "drop property " + property}] == 0 {
			notes = append(notes, fmt.Sprintf("No message has the property %s, so that edit matches nothing.", property))
		}
	}
	return notes
}

func (e edit) change() actionplan.Change {
	if e.shown == actionplan.DropFailureHeader {
		return actionplan.Change{Kind: e.shown, Text: e.Name}
	}
	return actionplan.Change{Kind: e.shown, Text: e.describe()}
}

// describe is a part of the stored format of words, except for Unset.
func (e edit) describe() string {
	switch {
	case e.Kind == headeredit.Unset:
		return "drop header " + e.Name
	case e.Kind == headeredit.Convert:
		return fmt.Sprintf("convert header %s to %s", e.Name, e.TypeName)
	case e.Name == counterHeader:
		return "count the redrive in header " + counterHeader
	}
	return fmt.Sprintf("set header %s to %s", e.Name, strings.TrimSpace(e.TypeName+" "+strconv.Quote(e.Value)))
}

// after returns the resets that these edits do not override, and then the edits.
func (e *Edits) after(resets []headeredit.Edit) (all []edit) {
	for _, reset := range resets {
		switch {
		case slices.ContainsFunc(e.list, reset.SamePath):
		case reset.Kind == headeredit.Unset:
			all = append(all, edit{Edit: reset, shown: actionplan.DropFailureHeader})
		default:
			all = append(all, edit{Edit: reset})
		}
	}

	for _, one := range e.list {
		all = append(all, edit{Edit: one})
	}
	return all
}
