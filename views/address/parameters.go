package address

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/spelled"
)

// Pages is a set of pages that take a parameter.
type Pages uint16

// The pages, as far as they take different parameters.
const (
	OnList        Pages = 1 << iota // the list, alone or beside a message
	OnMessage                       // a message, from the archive or pasted
	OnFeed                          // new rows as they arrive
	OnSummary                       // the counts over everything that a list shows
	OnExport                        // a file of it
	OnCompare                       // messages side by side
	OnPaste                         // bytes from elsewhere
	OnListJSON                      // the list as JSON
	OnMessageJSON                   // a message as JSON, or as a file
	OnKinds                         // the kinds of messages, and what has changed
	OnQueues                        // the broker's queues
	OnViews                         // saved views, one of which the list may become
	OnFailures                      // a selection of messages: their failures, counts and actions
	onGroups                        // what only the groups of failed messages take
	onActions                       // what only the pages of actions take
	onLonger                        // pages that can be asked to take longer

	OnFailureGroups = OnFailures | onGroups  // failed messages by cause or by value
	OnActions       = OnFailures | onActions // the choice of messages for an action
)

const (
	onLists = OnList | OnMessage | OnSummary // a message stays beside its list
	onFiles = OnExport | OnListJSON          // lists for programs
)

// ResultParameter is State.Result.
const ResultParameter = "result"

// Parameter is one parameter of the pages' addresses.
type Parameter struct {
	Name    string
	Meaning string // in a few words
	Pages   Pages  // that take it
	// Number: it is a number, not below 0. Values are the only ones; nil: there may be others.
	// Repeats: each one may stand in a parameter of its own.
	Number, Repeats bool
	Values          []string

	// read takes a value that is not empty into a state and reports whether it can be read. write
	// gives the value of a state, "" where it is at its zero value. Nil for a parameter that is no
	// part of a State; columns have several values, which values gives.
	read   func(*State, string) bool
	write  func(*State) string
	values func(*State) []string
}

// of returns the values of a state, none where it is at its zero value.
func (p *Parameter) of(s *State) []string {
	switch {
	case p.values != nil:
		return p.values(s)
	case p.write == nil:
		return nil
	}
	if v := p.write(s); v != "" {
		return []string{v}
	}
	return nil
}

// Parameters are all of them, in the order that they are read and that forms carry them in.
func Parameters() []Parameter { return slices.Clone(parameters[:]) }

// parameters never change. A page writes hundreds of links, which must not make the table anew
// each.
var parameters = [...]Parameter{
	{
		Name: "q", Meaning: "the filter", Pages: onLists | OnFeed | onFiles | OnKinds | OnViews | OnFailures,
		read:  func(s *State, v string) bool { s.Q = v; return true },
		write: func(s *State) string { return s.spelledFilter() },
	},
	{
		Name: "filter", Meaning: "the token of a cached filter that is too long for a link",
		Pages: onLists | OnFeed | onFiles | OnKinds | OnViews | OnFailures,
		read:  func(s *State, v string) bool { s.Key = v; return true },
		write: func(s *State) string { return cmp.Or(s.keyOfFilter(), s.Key) },
	},
	{
		Name: "and", Meaning: "one more condition for that filter", Pages: onLists | OnFeed | onFiles | OnKinds | OnViews | OnFailures,
		read:  func(s *State, v string) bool { s.And = v; return true },
		write: func(s *State) string { return s.And },
	},
	{
		Name: "before", Meaning: "messages older than this one", Pages: OnList | OnMessage | onFiles,
		read:  func(s *State, v string) bool { return readCursor(&s.Before, v) },
		write: func(s *State) string { return string(s.Before) },
	},
	{
		Name: "after", Meaning: "messages newer than this one; 0: the oldest", Pages: OnList | OnMessage | OnFeed | OnListJSON,
		read: func(s *State, v string) bool {
			s.Oldest = v == "0"
			return readCursor(&s.After, v)
		},
		write: func(s *State) string {
			if s.Oldest {
				return "0"
			}
			return string(s.After)
		},
	},
	{
		Name: "cols", Meaning: "headers as columns",
		Pages: onLists | OnFeed | onFiles | OnViews | onActions, Repeats: true,
		read: func(s *State, v string) bool {
			s.Columns = append(s.Columns, splitPaths(v)...)
			return len(strings.Join(s.Columns, "")) <= maxColumns
		},
		values: func(s *State) []string { return s.Columns },
	},
	{
		Name: "layout", Meaning: "the token of the previous page's columns, which stay in place", Pages: OnList | OnMessage | onActions,
		read:  func(s *State, v string) bool { s.Layout = v; return len(v) <= maxLayout },
		write: func(s *State) string { return s.Layout },
	},
	{
		Name: "sidebar", Meaning: "1: a narrow window shows the sidebar above the list", Pages: onLists | OnFeed, Values: []string{"1"},
		read: func(s *State, v string) bool { s.Sidebar = v == "1"; return s.Sidebar },
		write: func(s *State) string {
			if s.Sidebar {
				return "1"
			}
			return ""
		},
	},
	{
		Name: "tz", Meaning: "the time zone of the page", Pages: onLists | OnFeed | onFiles | OnPaste | OnKinds | OnViews | OnFailures,
		read:  readZone,
		write: func(s *State) string { return s.Zone },
	},
	{
		Name: "from", Meaning: "received at or after this time, or no longer ago than 15m or 1h",
		Pages: onLists | OnFeed | onFiles | OnKinds | OnViews | OnFailures,
		read:  readStart,
		write: func(s *State) string {
			if s.Ago > 0 {
				return s.Ago.String()
			}
			return moment(s.From)
		},
	},
	{
		Name: "to", Meaning: "received before", Pages: onLists | onFiles | OnKinds | OnViews | OnFailures,
		read:  func(s *State, v string) bool { return readMoment(&s.To, v, s.Location()) },
		write: func(s *State) string { return moment(s.To) },
	},
	{
		// A form sends its fields from and to along with the button of a preset.
		Name: "last", Meaning: "like from, but the range ends now, whatever from and to say",
		Pages: OnList | OnMessage | onGroups,
		read: func(s *State, v string) bool {
			s.Ago = 0
			s.To = time.Time{}
			return readStart(s, v)
		},
	},
	{
		Name: "time", Meaning: "the time that the list, from and to use: event ($time), sent, died or received",
		Pages: onLists | OnFeed | onFiles | OnKinds | OnViews | OnFailures, Values: clocks(),
		read:  func(s *State, v string) bool { s.Clock = v; return slices.Contains(clocks(), v) },
		write: func(s *State) string { return s.Clock },
	},
	{
		Name: "dialect", Meaning: "how tables are read",
		Pages: onLists | OnFeed | onFiles | OnMessageJSON | OnCompare | OnPaste | OnKinds | OnViews | OnFailures,
		read:  func(s *State, v string) bool { s.Dialect = v; return true },
		write: func(s *State) string { return s.Dialect },
	},
	{
		Name: "order", Meaning: "the order of the fields: az, size, packs",
		Pages: onLists | OnExport | OnPaste, Values: []string{"wire", "az", "size", "packs"},
		read: readOrder,
		write: func(s *State) string {
			switch {
			case s.Sorted:
				return "az"
			case s.BySize:
				return "size"
			case s.Packs:
				return "packs"
			}
			return ""
		},
	},
	{
		Name: "each", Meaning: "1: every field of a name that is repeated many times",
		Pages: OnMessage | OnPaste, Values: []string{"1"},
		read: func(s *State, v string) bool { s.Each = v == "1"; return s.Each },
		write: func(s *State) string {
			if s.Each {
				return "1"
			}
			return ""
		},
	},
	{
		Name: "at", Meaning: "the offset of a value shown alone",
		Pages: OnMessage | OnPaste, Number: true,
		read:  func(s *State, v string) bool { return readSmall(&s.At, v) },
		write: func(s *State) string { return small(s.At) },
	},
	{
		Name: "skip", Meaning: "elements left out before the first one shown",
		Pages: OnMessage | OnPaste, Number: true,
		read:  func(s *State, v string) bool { return readSmall(&s.Skip, v) },
		write: func(s *State) string { return small(s.Skip) },
	},
	{
		Name:    "hex",
		Meaning: "a byte in the first row of bytes, or the bytes to inspect",
		Pages:   OnMessage | OnPaste,
		read:    func(s *State, v string) bool { return readSmall(&s.Hex, v) },
		write:   func(s *State) string { return small(s.Hex) },
	},
	{
		Name: "b", Meaning: "marked bytes", Pages: OnMessage | OnPaste,
		read: func(s *State, v string) bool { return readRange(&s.Bytes, v) },
		write: func(s *State) string {
			if s.Bytes.From >= s.Bytes.To {
				return ""
			}
			return strconv.Itoa(s.Bytes.From) + "-" + strconv.Itoa(s.Bytes.To-1)
		},
	},
	{
		Name: "body", Meaning: "the first byte shown of the body",
		Pages: OnMessage | OnPaste, Number: true,
		read:  func(s *State, v string) bool { return readSmall(&s.Body, v) },
		write: func(s *State) string { return small(s.Body) },
	},
	{
		Name: "tab", Meaning: "a tab: body, properties, raw, readings, x-death, open, route, code", Pages: OnMessage | OnPaste,
		read:  func(s *State, v string) bool { s.Tab = v; return true },
		write: func(s *State) string { return s.Tab },
	},
	{
		Name: "lang", Meaning: "the client that code is for", Pages: OnMessage | OnPaste,
		read:  func(s *State, v string) bool { s.Lang = v; return true },
		write: func(s *State) string { return s.Lang },
	},
	{
		Name: "view", Meaning: "full: the message without the list", Pages: OnMessage | OnPaste,
		read: func(s *State, v string) bool { s.Full = v == "full"; return true },
		write: func(s *State) string {
			if s.Full {
				return "full"
			}
			return ""
		},
	},
	{
		Name: "limit", Meaning: "rows a page",
		Pages: onLists | onFiles, Number: true,
		read: func(s *State, v string) bool {
			ok := readSmall(&s.Limit, v)
			s.Limit = min(s.Limit, maxLimit)
			return ok
		},
		write: func(s *State) string { return small(s.Limit) },
	},
	{
		Name: "facet", Meaning: "the headers whose values are counted", Pages: onLists | OnFeed, Repeats: true,
		read:   func(s *State, v string) bool { s.openFacet(v); return len(v) <= maxFacet },
		values: func(s *State) []string { return s.OpenFacets() },
	},
	{
		Name: "bodyfields", Meaning: "1: the sidebar lists the fields of JSON bodies; 0: not even if no message has headers",
		Pages: onLists | OnFeed, Values: []string{BodyFieldsOpen, BodyFieldsClosed},
		read: func(s *State, v string) bool {
			ok := v == BodyFieldsOpen || v == BodyFieldsClosed
			if ok {
				s.BodyFields = v
			}
			return ok
		},
		write: func(s *State) string { return s.BodyFields },
	},
	{
		Name: "among", Meaning: "the open header that contain and top are for", Pages: onLists | OnFeed,
		read:  func(s *State, v string) bool { s.Among.Facet = v; return len(v) <= maxFacet },
		write: func(s *State) string { return s.valueSearch().Facet },
	},
	{
		Name: "contain", Meaning: "text that its values or fields must contain", Pages: onLists | OnFeed,
		read:  func(s *State, v string) bool { s.Among.Text = v; return len(v) <= maxFind },
		write: func(s *State) string { return s.valueSearch().Text },
	},
	{
		Name: "top", Meaning: "how many of them are listed", Pages: onLists | OnFeed, Number: true,
		read: func(s *State, v string) bool {
			ok := readSmall(&s.Among.Top, v)
			s.Among.Top = min(s.Among.Top, maxTop)
			return ok
		},
		write: func(s *State) string { return small(s.valueSearch().Top) },
	},
	{Name: "click", Meaning: "a click in the sidebar that changes the filter, such as toggle tenant = 'acme'", Pages: OnList | OnMessage, Repeats: true},
	{Name: "min", Meaning: "for each click on a range: its lower bound", Pages: OnList | OnMessage, Repeats: true},
	{Name: "max", Meaning: "for each click on a range: its upper bound", Pages: OnList | OnMessage, Repeats: true},
	{
		Name: "find", Meaning: "text that the header names in the sidebar must contain", Pages: onLists | OnFeed,
		read:  func(s *State, v string) bool { s.Find = v; return len(v) <= maxFind },
		write: func(s *State) string { return s.Find },
	},
	{
		Name: "sort", Meaning: "sort keys, separated by commas: paths, each with an optional :desc",
		Pages: onLists | OnListJSON | OnViews,
		read: func(s *State, v string) bool {
			s.Sort = parseSort(v)
			return len(s.Sort.Path)+len(s.Sort.Then) <= maxColumns && (s.Sort.Path != "" || s.Sort.Then == "")
		},
		write: func(s *State) string { return s.Sort.String() },
	},
	{
		Name: "damaged", Meaning: "1: messages that cannot be decided are listed too",
		Pages: onLists | OnListJSON, Values: []string{"0", "1"},
		read: func(s *State, v string) bool {
			s.Damaged = v == "1"
			return v == "0" || v == "1"
		},
		write: func(s *State) string {
			if s.Damaged {
				return "1"
			}
			return ""
		},
	},
	{
		Name: "steps", Meaning: "1: as a conversation: the oldest 200, with requests, replies and retries",
		Pages: OnList | OnMessage, Values: []string{"1"},
		read: func(s *State, v string) bool { s.Steps = v == "1"; return s.Steps },
		write: func(s *State) string {
			if s.Steps {
				return "1"
			}
			return ""
		},
	},
	{
		Name: "all", Meaning: "1: beside the list of all sources",
		Pages: OnMessage, Values: []string{"1"},
		read: func(s *State, v string) bool { s.All = v == "1"; return s.All },
		write: func(s *State) string {
			if s.All {
				return "1"
			}
			return ""
		},
	},
	{
		Name: "since", Meaning: "the time that splits older from newer messages", Pages: OnKinds,
		read:  func(s *State, v string) bool { return readMoment(&s.Since, v, s.Location()) },
		write: func(s *State) string { return moment(s.Since) },
	},
	{
		Name: "against", Meaning: "the filter of the messages to compare with", Pages: OnKinds,
		read:  func(s *State, v string) bool { s.Against = v; return len(v) <= maxAgainst },
		write: func(s *State) string { return s.Against },
	},
	{
		Name: "longer", Meaning: "1: use the longer time limit", Pages: OnKinds | onLonger, Values: []string{"1"},
		read: func(s *State, v string) bool { s.Longer = v == "1"; return s.Longer },
		write: func(s *State) string {
			if s.Longer {
				return "1"
			}
			return ""
		},
	},
	{
		Name: "by", Meaning: "group failures by the values of this header, property or body field", Pages: onGroups,
		read:  func(s *State, v string) bool { s.By = v; return len(v) <= maxFacet },
		write: func(s *State) string { return s.By },
	},
	{
		Name: "cause", Meaning: "only the messages of this cause that are still in their queue",
		Pages: onLists | OnFeed | onFiles | OnViews | OnFailures,
		read:  func(s *State, v string) bool { s.Cause = v; return len(v) <= maxCause },
		write: func(s *State) string { return s.Cause },
	},
	{
		Name: "left", Meaning: "1: with cause, and on pages, also the messages that have left their queue",
		Pages: onLists | OnFeed | onFiles | OnKinds | OnViews | OnFailures, Values: []string{"1"},
		read: func(s *State, v string) bool { s.Left = v == "1"; return s.Left },
		write: func(s *State) string {
			if s.Left {
				return "1"
			}
			return ""
		},
	},
	{
		Name: ResultParameter, Meaning: "the redrive whose messages q lists by their numbers; the link ends with those", Pages: OnList | OnMessage,
		read: func(s *State, v string) bool { s.Result = v; return len(v) <= maxFacet },
		write: func(s *State) string {
			if s.Result != "" && strings.Contains(s.Q, "$seq") {
				return s.Result
			}
			return ""
		},
	},
	{
		Name: "convert", Meaning: "a conversion to fill in, such as retries:int32", Pages: onActions,
		read:  func(s *State, v string) bool { s.Convert = v; return len(v) <= maxFacet },
		write: func(s *State) string { return s.Convert },
	},
	{
		Name: "typed", Meaning: "q is the input of the search box; text and filter say how to read it",
		Pages: OnList | OnMessage, Values: []string{TypedAny, TypedText, TypedFilter},
	},
	{Name: "was", Meaning: "with typed: the filter that the search box showed", Pages: OnList | OnMessage},
	{Name: "slow", Meaning: "1: fewer, larger batches", Pages: OnFeed, Values: []string{"1"}},
	{Name: "telling", Meaning: "a header whose value rows show, to tell messages apart", Pages: OnFeed, Repeats: true},
	{Name: CutBodies, Meaning: "fail if more bodies than this would be cut: a number (0 by default), or any", Pages: OnExport},
	{Name: WholeBody, Meaning: "with cut: also fail if the body of this message would be cut", Pages: OnExport},
	{Name: "shown", Meaning: "a column of the list, which a CSV file gets as the list shows it", Pages: OnExport, Repeats: true},
	{
		Name: "part", Meaning: "a part of the message as text, in place of the page", Pages: OnMessage | OnPaste,
		Values: []string{"value", "bytes", "body", "formatted", "decompressed"},
	},
	{Name: "more", Meaning: "1: 64 KiB of the body in place of 4 KiB", Pages: OnMessage, Values: []string{"1"}},
	{Name: Fingerprint, Meaning: "the fingerprint of the linked message, which finds it under another number", Pages: OnMessage | OnMessageJSON},
	{Name: Seen, Meaning: "with f: when the message was read, which tells it from those that look the same", Pages: OnMessage | OnMessageJSON},
	{
		Name: PlaceParameter, Meaning: "the queues of a kept link, as CLUSTER/HOSTS/VHOST/NAME; they overrule the source in the path",
		Pages: OnList | OnMessage | onActions, Repeats: true,
	},
	{Name: NamedParameter, Meaning: "with place: what $source called each of these queues", Pages: OnList | OnMessage},
	{Name: "run", Meaning: "the id of the server run that rendered the page", Pages: OnFeed},
	{Name: "m", Meaning: "a message to compare", Pages: OnCompare, Repeats: true},
	{Name: "of", Meaning: "the source of the messages that are named by a number alone", Pages: OnCompare},
	{Name: "kept", Meaning: "an evicted message that the browser has saved", Pages: OnCompare, Repeats: true},
	{
		Name: "with", Meaning: "older or newer: the nearest of the same routing key",
		Pages: OnCompare, Values: []string{"older", "newer"},
	},
	{Name: "name", Meaning: "text that queue names must contain", Pages: OnQueues},
	{Name: "sortby", Meaning: "the column that orders the queues, such as name or messages:desc", Pages: OnQueues},
	{Name: "vhost", Meaning: "the virtual host, where the explorer covers several", Pages: OnQueues},
	{Name: "look", Meaning: "the queue to open", Pages: OnQueues},
	{Name: "then", Meaning: "the page of that queue to show once it is open, such as /m/7?q=retries", Pages: OnQueues},
	{Name: "base64", Meaning: "the bytes, as base64", Pages: OnPaste},
	{Name: "z", Meaning: "the bytes, deflated, as base64", Pages: OnPaste},
	{Name: "read", Meaning: "what the bytes were given as: hex, hexdump, base64, export", Pages: OnPaste},
	{Name: "redacted", Meaning: "which of the bytes an export has redacted, such as 30-34.50-58", Pages: OnPaste},
	{Name: "as", Meaning: "what the bytes are: header, table", Pages: OnPaste, Values: []string{"header", "table"}},
}

const (
	maxLimit = 1000 // rows a page
	// Every link of a page has them, so these bound it, in bytes. A name has 255 at most.
	maxFacet   = 520
	maxFind    = 255
	maxCause   = 64
	maxLayout  = 64
	maxAgainst = 1024
	maxColumns = 1024 // together
)

// Most is how many bytes the values of a parameter may have together; 0: no bound of its own.
func Most(name string) int {
	return map[string]int{"facet": maxFacet, "by": maxFacet, "among": maxFacet, "find": maxFind, "contain": maxFind, "cols": maxColumns, "against": maxAgainst}[name]
}

func number(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}

func readSmall(n *int, v string) bool {
	read, err := strconv.ParseUint(v, 10, 31)
	if err == nil {
		*n = int(read)
	}
	return err == nil
}

func small(n int) string { return number(uint64(max(n, 0))) }

func readZone(s *State, v string) bool {
	if v == "UTC" {
		return true
	}
	// "Local" would be the zone of the machine that the explorer runs on.
	if _, err := time.LoadLocation(v); err != nil || v == "Local" {
		return false
	}
	s.Zone = v
	return true
}

// readStart reads an age or a moment.
func readStart(s *State, v string) bool {
	if ago, _ := spelled.Duration(v); ago > 0 {
		s.Ago = ago
		return true
	}
	return readMoment(&s.From, v, s.Location())
}

func readMoment(t *time.Time, v string, zone *time.Location) bool {
	read, ok := spelled.Moment(v, zone)
	if ok {
		*t = read.UTC()
	}
	return ok
}

func moment(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339Nano)
}

func readOrder(s *State, v string) bool {
	switch v {
	case "wire":
	case "az":
		s.Sorted = true
	case "size":
		s.BySize = true
	case "packs":
		s.Packs = true
	default:
		return false
	}
	return true
}

// readRange reads the first and the last byte of a range, or one byte.
func readRange(r *archive.Span, v string) bool {
	first, last, found := strings.Cut(v, "-")
	if !found {
		last = first
	}
	from, err1 := strconv.ParseUint(first, 10, 31)
	to, err2 := strconv.ParseUint(last, 10, 31)
	if err1 != nil || err2 != nil || to < from || to == 1<<31-1 {
		return false
	}
	*r = archive.Span{From: int(from), To: int(to) + 1}
	return true
}
