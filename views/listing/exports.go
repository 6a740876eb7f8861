package listing

import (
	"net/url"
	"strings"

	"github.com/headerglass/headerglass/views/address"
)

// ExportForm is a form of file that the matches can be had in.
type ExportForm struct {
	Extension string // of the file and of its address, without a dot
	Label     string // what it is called
	Use       string // what it is good for
	Columns   bool   // it has the columns that are shown
}

// exportWords says which messages a file holds.
func exportWords(q address.State) string {
	switch ranged := !q.From.IsZero() || !q.To.IsZero(); {
	case q.Q != "" && ranged:
		return "Matching messages in this time range"
	case q.Q != "":
		return "Matching messages"
	case ranged:
		return "Messages in this time range"
	}
	return "All messages"
}

func (p Page) exportScope() string {
	if p.HidesLeft {
		return exportWords(p.Links.State) + " that are still in the queue"
	}
	return exportWords(p.Links.State)
}

// exceedsExportLimit reports whether the list may have more messages than a file takes.
func (p Page) exceedsExportLimit() bool {
	most := p.List.Total
	if count := p.List.Count; count != nil && count.Complete {
		most = count.Matched
	}
	return most > uint64(p.Bar.ExportLimit)
}

// exportURL spells out what the list shows and hides, because an export has every stored message and no column by default.
func (p Page) exportURL(f ExportForm) string {
	more := url.Values{}
	if f.Columns {
		more["shown"] = p.shownPaths()
	}
	return p.asListed(p.Links.Export(f.Extension, f.Columns), more)
}

func (p Page) exportBodiesURL() string { return p.asListed(p.Links.ExportBodies(), url.Values{}) }

func (p Page) asListed(link string, more url.Values) string {
	if p.HidesLeft {
		more.Set("and", "$left = false")
	}

	switch query := more.Encode(); {
	case query == "":
		return link
	case strings.Contains(link, "?"):
		return link + "&" + query
	default:
		return link + "?" + query
	}
}

// shownPaths are the list's columns, with its time unless a file has that anyway.
func (p Page) shownPaths() (paths []string) {
	if clock := p.Links.State.ClockPath(); clock != "$received" {
		paths = append(paths, clock)
	}
	for _, c := range p.List.Columns {
		if !c.NarrowOnly && c.Rank < maxRank {
			paths = append(paths, c.Path)
		}
	}
	return paths
}
