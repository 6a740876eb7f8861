package web

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/internal/params"
)

// visibleLabels escapes the labels of sources in place, since a queue's name may have invisible characters.
func visibleLabels(labels map[string]string) map[string]string {
	for name, label := range labels {
		labels[name] = kit.VisibleText([]byte(label))
	}
	return labels
}

// labelledSeries is for a chart that is split by source.
func labelledSeries(series []query.Series, labels map[string]string) []query.Series {
	series = slices.Clone(series)
	for i, one := range series {
		series[i].Text = cmp.Or(labels[one.Text], one.Text)
	}
	return series
}

// labelledValue is for failures that are grouped by source.
func labelledValue(req *params.Request, value string) string {
	if req.Query.By == nil || req.Query.By.String() != "$source" {
		return value
	}
	return req.View.Label(value)
}
