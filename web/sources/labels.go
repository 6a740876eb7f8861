package sources

import (
	"cmp"
	"strings"
)

// Label returns what people read for a source's name: that of its queue, exchange or file, if [Name] has made the one
// from the other and lost characters. Otherwise it is the name, which may be one that the user chose.
func Label(name, original string) string {
	if fit := Name(original); fit != original && (name == fit || strings.HasPrefix(name, fit+"-")) {
		return original
	}
	return name
}

// Labels has the [Label] of each source whose name is another, by that name.
func (s *Set) Labels() (labels map[string]string) {
	members := *s.members.Load()
	all := make([]string, len(members))
	uses := make(map[string]int, len(members))
	for i, m := range members {
		all[i] = m.label()
		uses[all[i]]++
	}

	for i, m := range members {
		label := all[i]
		if label == m.Name {
			continue
		}
		if uses[label] > 1 { // queues of one name in several virtual hosts keep their suffixes
			label += strings.TrimPrefix(m.Name, Name(label))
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

func (m *member) label() string {
	if queue := m.Archive.Origin().Queue; queue != "" && m.OfQueue {
		return Label(m.Name, queue)
	}
	return Label(m.Name, m.Status().Name)
}

// shown is what a sentence calls the source.
func (n *Named) shown() string { return cmp.Or(n.label, n.Name) }
