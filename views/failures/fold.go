package failures

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	// fewestFolded small causes share a row.
	fewestFolded = 6
	// A cause is small with at most smallCount messages, or with at most one in smallShare of its family's.
	smallCount = 5
	smallShare = 5
)

// family is the causes that may be one defect, split by a value that masking has not recognized.
type family struct{ kind, site, words string }

// ends is how many words the causes of a family share at each end of their text, where they have no site.
type ends struct{ first, last int }

// Fold gives many small causes of one type and site a single row.
func Fold(groups []Group) []Group {
	for _, shared := range []ends{{2, 1}, {1, 1}, {0, 3}, {3, 0}, {0, 2}} {
		for _, small := range smallCauses(groups, shared) {
			groups = withRow(groups, rowOf(small))
		}
	}
	return groups
}

func (g *Group) family(shared ends) (_ family, ok bool) {
	if g.ID == "" || g.Template == "" || !g.Since.IsZero() {
		return family{}, false
	}
	if g.Site != "" {
		return family{kind: g.Type, site: g.Site}, true
	}

	words := strings.Fields(g.Template)
	if len(words) <= shared.first+shared.last {
		return family{kind: g.Type}, g.Type != ""
	}
	return family{kind: g.Type, words: strings.Join(slices.Delete(words, shared.first, len(words)-shared.last), " ")}, true
}

// smallCauses returns those of each family that has many.
func smallCauses(groups []Group, shared ends) (lists [][]Group) {
	var order []family
	members := map[family][]Group{}
	total := map[family]uint64{}
	for _, g := range groups {
		f, ok := g.family(shared)
		if !ok {
			continue
		}
		if members[f] == nil {
			order = append(order, f)
		}
		members[f] = append(members[f], g)
		total[f] += g.Count
	}

	for _, f := range order {
		small := slices.DeleteFunc(members[f], func(g Group) bool { return g.Count > max(smallCount, total[f]/smallShare) })
		if len(small) >= fewestFolded {
			lists = append(lists, small)
		}
	}
	return lists
}

func rowOf(causes []Group) Group {
	row := Group{Cause: query.Cause{Type: causes[0].Type, Site: causes[0].Site, Template: sharedWords(causes)}, folded: causes}
	row.New, row.Ended = true, true
	for _, g := range causes {
		row.Add(g.Timeline)
		row.New = row.New && g.New
		row.Ended = row.Ended && g.Ended
		row.Queue = cmp.Or(row.Queue, g.Queue)
		for _, q := range g.Queues {
			if !slices.ContainsFunc(row.Queues, func(other QueueCount) bool { return other.Name == q.Name }) {
				row.Queues = append(row.Queues, QueueCount{Name: q.Name})
			}
		}
	}
	return row
}

// withRow puts a row in the place of its first cause, or ahead of smaller rows that are no more urgent.
func withRow(groups []Group, row Group) []Group {
	ids := map[string]bool{}
	for _, g := range row.folded {
		ids[g.ID] = true
	}
	isFolded := func(g Group) bool { return ids[g.ID] }

	at := slices.IndexFunc(groups, func(g Group) bool {
		urgent := g.Count >= smallCount && (!g.Since.IsZero() || (g.New && !row.New))
		return isFolded(g) || (g.Count < row.Count && !urgent)
	})
	return slices.Insert(slices.DeleteFunc(groups, isFolded), at, row)
}

// sharedWords returns the words that all texts begin and end with, around a #.
func sharedWords(causes []Group) string {
	split := func(g *Group) []string { return strings.Fields(strings.ReplaceAll(g.text(), ": ", " : ")) }
	head := split(&causes[0])
	tail := head
	for i := range causes {
		words := split(&causes[i])
		for len(head) > len(words) || !slices.Equal(head, words[:len(head)]) {
			head = head[:len(head)-1]
		}
		for len(tail) > len(words) || !slices.Equal(tail, words[len(words)-len(tail):]) {
			tail = tail[1:]
		}
	}
	return strings.ReplaceAll(strings.Join(slices.Concat(head, []string{"#"}, tail), " "), " : ", ": ")
}

// foldID stays the same while causes join the row, so that an update of the page can leave it open.
func (g *Group) foldID() string {
	return fmt.Sprintf("fold-%x", crc32.ChecksumIEEE([]byte(g.Type+g.Site+g.Template)))
}
