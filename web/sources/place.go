package sources

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// CurrentPlace is Place with the name of the cluster that the source has reached.
func (s *Source) CurrentPlace() source.Place {
	place := s.Place
	if place != (source.Place{}) && s.Status != nil {
		place.Cluster = s.Status().Cluster
	}
	return place
}

// LinkedPlace returns what a link says of a source, or the zero Place if the link can only have its name.
func (s *Set) LinkedPlace(name string) source.Place {
	for _, m := range *s.members.Load() {
		if m.Name == name && !m.Ephemeral {
			return m.CurrentPlace()
		}
	}
	return source.Place{}
}

// SourceNames are those of the sources of v.
func (v View) SourceNames() []string {
	names := make([]string, len(v.members))
	for i, m := range v.members {
		names[i] = m.Name
	}
	return names
}

// Place is that of the only source of v, or the zero Place.
func (v View) Place() source.Place {
	if len(v.members) != 1 {
		return source.Place{}
	}
	return v.members[0].CurrentPlace()
}

// SourceAt returns the source of v that fits a place best, and how well. The name is "" for [source.OtherBroker].
func (v View) SourceAt(place source.Place) (name string, best source.BrokerMatch) {
	for _, m := range v.members {
		if m.Place.Name != place.Name {
			continue
		}
		if match := place.Compare(m.CurrentPlace()); match > best {
			name = m.Name
			best = match
		}
	}
	return name, best
}

// Holding returns the sources of v that have a match of a filter, or all if the search was cut short.
func (v View) Holding(ctx context.Context, q Query, limit time.Duration) ([]string, error) {
	names := v.SourceNames()
	if len(names) < 2 {
		return names, nil
	}

	of, err := query.CompileOperand("$source")
	if err != nil {
		return nil, err
	}
	found, covered, err := v.Values(ctx, q, of, len(names), limit)
	if err != nil || covered.Why == ShortOfTime {
		return names, err
	}

	return slices.DeleteFunc(names, func(name string) bool {
		return !slices.ContainsFunc(found.Values, func(value query.FacetValue) bool { return value.Text == name })
	}), nil
}
