package main

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"github.com/headerglass/headerglass/fieldtable/nearest"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/sources"
	"github.com/headerglass/headerglass/web/watch"
)

// namedView is a [[view]] table of the file that --views names.
type namedView struct {
	Name, Filter string
	Columns      []string
	Sort         string // a column, and :desc behind it where it falls
	Time         string // the age of the oldest message shown
	Source       string
}

// viewKeys are the keys of a view.
func viewKeys() []string { return []string{"name", "filter", "columns", "sort", "time", "source"} }

// readViews reads the views of a file, "" for none. The sources that they name must be there,
// unless others may come.
func readViews(file string, shown []sources.Source, growing bool) (list []web.View, err error) {
	if file == "" {
		return nil, nil
	}
	wrong := func(where string, err error) error {
		return usageError{fmt.Sprintf("--views %s: %s%v", file, where, err)}
	}
	var read struct{ View []namedView }
	text, err := spelled.ReadFile(file, maxSettingsMiB)
	if err != nil {
		return nil, wrong("", err)
	}
	meta, err := toml.Decode(string(text), &read)
	if err != nil {
		return nil, wrong("", err)
	}
	if unknown := meta.Undecoded(); len(unknown) > 0 {
		key, known := unknown[0], viewKeys()
		if len(key) == 1 {
			known = []string{"view"}
		}
		last := key[len(key)-1]
		return nil, wrong("", fmt.Errorf("unknown key %q; did you mean %q?", last, nearest.To(last, known)))
	}
	for i, one := range read.View {
		where := fmt.Sprintf("view %q: ", one.Name)
		if one.Name == "" {
			return nil, wrong(fmt.Sprintf("view %d: ", i+1), errors.New("name is missing"))
		}
		if slices.ContainsFunc(list, func(other web.View) bool { return other.Name == one.Name }) {
			return nil, wrong(where, errors.New("the name is used twice"))
		}
		view, err := one.view(shown, growing)
		if err != nil {
			return nil, wrong(where, err)
		}
		list = append(list, view)
	}
	return list, nil
}

// view checks what a view says. Errors are plain sentences.
func (n namedView) view(shown []sources.Source, growing bool) (v web.View, err error) {
	v.Name = n.Name
	if _, err := query.CompileSaved(n.Filter); err != nil {
		return v, watch.Unreadable(n.Filter, err)
	}
	for _, column := range append(slices.Clip(n.Columns), strings.TrimSuffix(n.Sort, ":desc")) {
		if _, err := query.CompileOperand(column); err != nil && column != "" {
			return v, fmt.Errorf("the column %s is not valid", column)
		}
	}
	var bad []string
	v.State, bad = address.Parse(url.Values{"q": {n.Filter}, "cols": n.Columns, "sort": {n.Sort}})
	if len(bad) > 0 {
		return v, fmt.Errorf("its %s is too long", bad[0])
	}
	if n.Time != "" {
		if v.Last, _ = spelled.Duration(n.Time); v.Last <= 0 {
			return v, fmt.Errorf("time %q is not a valid age: use a value such as 15m or 24h", n.Time)
		}
	}
	if n.Source == "" {
		return v, nil
	}
	var names []string
	for _, one := range shown {
		names = append(names, one.Name)
	}
	if !growing && !slices.Contains(names, n.Source) {
		return v, fmt.Errorf("unknown source %q; did you mean %q?", n.Source, nearest.To(n.Source, names))
	}
	if growing || len(names) > 1 {
		v.Source = n.Source
	}
	return v, nil
}
