package preview

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listwidth"
)

const (
	exchangePath = "$exchange"
	reachedPath  = kit.ReachedPath
)

// Traffic describes a list of all that is published in a virtual host.
type Traffic struct {
	Reached func(archive.Message) routereport.Reached
}

// routeColumns begin every list of all traffic. A narrow one keeps the key and the queues.
func routeColumns() []Column {
	return []Column{
		{Path: exchangePath, Required: true, Rank: rankDistinguishing},
		{Path: routingKeyPath, Required: true},
		{Path: reachedPath, Required: true},
	}
}

func (l *Layout) isRouteColumn(path string) bool {
	return l.request.Traffic != nil && (path == exchangePath || path == routingKeyPath || path == reachedPath)
}

func (l *Layout) addRoute() {
	if l.request.Traffic == nil {
		return
	}

	others := l.Columns
	l.Columns = nil
	for _, c := range routeColumns() {
		l.add(c)
	}
	l.Columns = append(l.Columns, slices.DeleteFunc(others, func(c Column) bool { return l.has(c.Path) })...)
}

// leastRouteSteps leaves room for what arrives later: such a list begins empty, and keeps its columns.
func (l *Layout) leastRouteSteps(path string) int {
	if !l.isRouteColumn(path) {
		return 0
	}
	return listwidth.MinCutSteps
}

// reachedCell has the text that the row shows, so that the column is measured like any other.
func (l *Layout) reachedCell(m archive.Message) Cell {
	reached := l.request.Traffic.Reached(m)
	text, more := kit.ReachedText(reached)
	return Cell{Cell: query.Cell{Set: text != "", Text: []byte(text)}, Excerpt: Excerpt{After: text}, More: more, Reached: &reached}
}
