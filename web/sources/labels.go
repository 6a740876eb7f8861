package sources

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// AllTraffic is the name of a source that copies a whole virtual host.
const AllTraffic = "all-traffic"

// nameSuffix ends the name of a source whose plain name was taken.
var nameSuffix = regexp.MustCompile(`-[0-9a-f]{8}$`)

// WithoutSuffix returns the name that a source would have if no other had taken it. A long one lacks its end.
func WithoutSuffix(name string) string { return nameSuffix.ReplaceAllString(name, "") }

// Label returns what people read for a source's name: that of its queue, exchange or file, if [Name] has made the one
// from the other and lost characters. Otherwise it is the name, which may be one that the user chose.
func Label(name, original string) string {
	if fit := Name(original); fit != original && (name == fit || strings.HasPrefix(name, fit+"-")) {
		return original
	}
	return name
}

// Labels has what a page calls each source whose name is another, by that name. No two are equal.
func (s *Set) Labels() (labels map[string]string) {
	members := *s.members.Load()
	spread := s.spread()

	all := make([]string, len(members))
	uses := make(map[string]int, len(members))
	for i, m := range members {
		all[i] = m.label() + spread.qualifier(m.Place)
		uses[all[i]]++
	}

	for i, m := range members {
		label := all[i]
		switch {
		case uses[label] == 1:
		case m.Place.Exchange:
			label = "exchange " + label
		case m.Place == source.Place{}: // files of one name keep their numbers
			label += strings.TrimPrefix(m.Name, Name(label))
		}
		if label == m.Name {
			continue
		}

		if labels == nil {
			labels = map[string]string{}
		}
		labels[m.Name] = label
	}
	return labels
}

// Labels are those of the set that v is of.
func (v View) Labels() map[string]string { return v.set.Labels() }

// Label is what a page calls a source of the set that v is of.
func (v View) Label(name string) string { return cmp.Or(v.Labels()[name], name) }

// Qualifier follows the name of the only queue of v where that alone is ambiguous, as in " in staging".
func (v View) Qualifier() string {
	if len(v.members) != 1 {
		return ""
	}
	return v.set.spread().qualifier(v.members[0].Place)
}

// spread says what a queue's name leaves open among those that the page covers.
type spread struct{ vhosts, brokers bool }

func (s *Set) spread() spread {
	var places []source.Place
	for _, m := range *s.members.Load() {
		if m.Place != (source.Place{}) {
			places = append(places, m.Place)
		}
	}

	inOtherVHost := func(p source.Place) bool { return p.VHost != places[0].VHost }
	atOtherBroker := func(p source.Place) bool { return p.Hosts != places[0].Hosts }
	return spread{
		vhosts:  slices.ContainsFunc(places, inOtherVHost) || (s.ListsVHosts != nil && s.ListsVHosts()),
		brokers: slices.ContainsFunc(places, atOtherBroker),
	}
}

func (s spread) qualifier(p source.Place) (text string) {
	if p == (source.Place{}) {
		return ""
	}

	if s.vhosts {
		text += " in " + p.VHost
	}
	if s.brokers {
		text += " at " + p.Hosts
	}
	return text
}

// label has no suffix, since a qualifier tells the source from its namesakes.
func (m *member) label() string {
	if m.Place.IsAllTraffic() && strings.HasPrefix(m.Name, AllTraffic) {
		return m.Place.Title()
	}

	original := m.Place.Name
	if original == "" && m.OfQueue {
		original = m.Archive.Origin().Queue
	}
	if original == "" {
		return Label(m.Name, m.Status().Name)
	}

	if stem := WithoutSuffix(m.Name); m.Place.Name != "" && stem != m.Name && strings.HasPrefix(Name(original), stem) {
		return original
	}
	return Label(m.Name, original)
}

// shown is what a sentence calls the source.
func (n *Named) shown() string { return cmp.Or(n.label, n.Name) }
