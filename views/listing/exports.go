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
	if p.Bar.HidesLeft {
		return exportWords(p.Links.State) + " that are still in the queue"
	}
	return exportWords(p.Links.State)
}

// exportURL spells out what the list hides, because an export has every stored message by default.
func (p Page) exportURL(f ExportForm) string {
	link := p.List.exportLinks(p.Links).Export(f.Extension, f.Columns)
	if !p.Bar.HidesLeft {
		return link
	}

	separator := "?"
	if strings.Contains(link, "?") {
		separator = "&"
	}
	return link + separator + "and=" + url.QueryEscape("$left = false")
}
