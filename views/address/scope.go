package address

import "strings"

// Scope says what a URL without a source stands for. That is all sources, unless the explorer has a primary source:
// the one that it was started for, whose URLs stay the same when others are opened.
type Scope uint8

// The scopes.
const (
	NoPrimary     Scope = iota // also while the primary source is the only one
	OnPrimary                  // the page is the primary source's
	BesidePrimary              // the page is another source's, or that of all
)

// AllSources takes the place of a source's name in the URLs of all sources beside a primary one. No source can
// have this name.
const AllSources = "~all"

// OfAllSources returns the links of all sources together.
func (l Links) OfAllSources() Links {
	l.Source = ""
	if l.Scope == OnPrimary {
		l.Scope = BesidePrimary
	}
	return l
}

func (l Links) namesAllSources() bool { return l.Scope == BesidePrimary && l.Source == "" }

// list is the path of one of the pages of the list that is shown.
func (l Links) list(path string) string {
	if l.namesAllSources() {
		return sourcePath(AllSources) + path
	}
	return sourcePath(l.Source) + path
}

// queueForm is the target of a form that steers the sources of the page.
func (l Links) queueForm(s State, pages Pages) string {
	s.All = false
	query := s.encodeOn(pages)
	if l.namesAllSources() {
		query = strings.TrimSuffix("all=1&"+query, "&")
	}
	return l.Queues() + question(query)
}
