package opened

import (
	"cmp"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
)

// The tabs that every response contains, so that they can still be read after the message is evicted.
// The first three are sections of one view. The other tabs are named in package address, and rendered on request.
const (
	tabHeaders    = ""
	tabBody       = "body"
	tabProperties = "properties"
	tabRaw        = "raw"
)

type tab struct {
	name    string
	label   string
	offered bool
}

func (in *Opened) tabs() []tab {
	return []tab{
		{tabHeaders, "Headers " + kit.Num(in.Headers.Tree.Fields), true},
		{tabProperties, "Properties", in.hasProperties()},
		{tabBody, "Body", in.Pasted == nil},
		{address.TabLaidOpen, in.opens(), in.opens() != ""},
		{tabRaw, "Raw", true},
		{address.TabDeaths, "x-death", in.Deaths != nil},
		{address.TabRoute, "Route", in.HasRoute},
		{address.TabReadings, "Clients", in.Headers.Set || len(in.Properties) > 0},
		{address.TabCode, "As code", in.Code != nil},
	}
}

// hasProperties is false for a pasted field table.
func (in *Opened) hasProperties() bool {
	return in.Pasted == nil || len(in.Message.ContentHeader) > 0
}

// requestedTab returns the tab that a URL names, or else the one that its other parameters are about.
func requestedTab(s address.State) string {
	switch {
	case s.Tab != "":
		return s.Tab
	case s.Body > 0:
		return tabBody
	case s.Hex > 0 || s.Bytes != (archive.Span{}):
		return tabRaw
	}

	return tabHeaders
}

// currentTab falls back to the headers, because a tab stays in the URL from one message to the next.
func (in *Opened) currentTab() string {
	for _, t := range in.tabs() {
		if t.offered && t.name == in.Links.State.Tab {
			return t.name
		}
	}

	return tabHeaders
}

// paneName is what styles and scripts call a tab.
func paneName(tab string) string { return cmp.Or(tab, "headers") }

func showsTree(tab string) bool { return tab == tabHeaders || tab == tabRaw }

func isSection(tab string) bool { return tab == tabHeaders || tab == tabProperties || tab == tabBody }

// anchorOf is the fragment that scrolls to a tab's section without scripts. The headers are at the top.
func anchorOf(tab string) string {
	if tab == tabHeaders || !isSection(tab) {
		return ""
	}
	return "#" + tab
}

// toTree makes a link lead to the header tree, unless its tab shows that already.
func toTree(s *address.State) {
	if !showsTree(s.Tab) {
		s.Tab = tabHeaders
		s.Hex, s.Body = 0, 0
		s.Bytes = archive.Span{}
	}
}

// tabURL keeps the position in the tree between the two tabs that show it.
func (in *Opened) tabURL(name string) string {
	current := in.currentTab()
	keepsPosition := name != current && showsTree(name) && showsTree(current)

	return in.Links.Opened(in.Message.Key(), func(s *address.State) {
		s.Tab = name
		clearOffsets(s)

		if keepsPosition {
			s.At, s.Skip = in.Links.State.At, in.Links.State.Skip
		}
	})
}

// neighbourURL opens another message on the same tab.
func (in *Opened) neighbourURL(k address.Key) string {
	return in.Links.Opened(k, func(s *address.State) {
		s.Each = false
		clearOffsets(s)
	})
}

func clearOffsets(s *address.State) {
	s.At, s.Skip = 0, 0
	s.Hex, s.Body = 0, 0
	s.Bytes = archive.Span{}
}
