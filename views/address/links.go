// Package address is what a page shows, as its address: the state in a URL's query, and every link
// that a page has.
package address

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// Links builds every URL of a page from where the explorer is mounted and what the page shows.
type Links struct {
	// Base is the path the explorer is mounted under: "" or "/explore", without a slash at the end.
	Base string
	// Source is the source whose list the page shows; "": the list of all, or of the only one.
	Source string
	State  State
	// Pasted are the parameters that hold the bytes of an opened message that is not in the
	// archive, as "base64=…"; "" = it is.
	Pasted string
	// Open is the opened message, which stays open when the list beside it gets other columns; the
	// zero Key: none.
	Open Key
	// Scope says what an empty Source stands for.
	Scope Scope
	// HomeRedirects is set if the bare URL of the list of all sources leads a browser to another page.
	HomeRedirects bool
	// Layout names the columns that the page shows; see [State.Layout].
	Layout string
	// Labels has what a page calls a source, by its name in URLs, where the two differ.
	Labels map[string]string
	// Shown names the sources of the page. PlaceOf returns the zero Place for one that is at no broker, and may be nil.
	Shown   []string
	PlaceOf func(name string) source.Place
}

// sourcePath is what the paths of a source's own pages begin with.
func sourcePath(name string) string {
	if name == "" {
		return ""
	}
	return PathSource + name
}

func (l Links) url(path string, s State) string { return l.urlOn(path, s, ^Pages(0)) }

// urlOn is the address of a page with what these pages take of a state.
func (l Links) urlOn(path string, s State, pages Pages) string {
	return l.withQuery(path, s.encodeOn(pages))
}

// withQuery is the URL of a path. That of a list always leads to the list.
func (l Links) withQuery(path, query string) string {
	if query == "" && l.HomeRedirects && l.Source == "" && path == l.list(PathList) {
		query = "view=list"
	}
	return l.Base + path + question(query)
}

// question is a query as it stands behind a path.
func question(query string) string {
	if query == "" {
		return ""
	}
	return "?" + query
}

// around is the address of a page as a function of one parameter, which s leaves out: the values
// that s has for it, where it takes several, stand before the one given. A page has hundreds of
// links that differ in no more, so that the rest of the state is written once for all of them.
func (l Links) around(path string, s State, name string) func(value string) string {
	fields := s.fields(^Pages(0))
	at := 0
	for at < len(fields) && fields[at].name <= name {
		at++
	}
	before, after := encode(fields[:at]), encode(fields[at:])
	without := l.withQuery(path, encode(fields))
	if before != "" {
		before += "&"
	}
	if after != "" {
		after = "&" + after
	}
	before = l.Base + path + "?" + before + name + "="
	return func(value string) string {
		if value == "" {
			return without
		}
		return before + url.QueryEscape(value) + after
	}
}

// Home is the newest page of everything, without any filter.
func (l Links) Home() string { return l.Base + PathList }

// OfSource is the newest page of one source under the current filter; "" is all of them.
func (l Links) OfSource(name string) string {
	l.Source = name
	return l.Latest()
}

// DamagedOf is the newest page of the damaged messages of one source.
func (l Links) DamagedOf(name string) string {
	l.Source = name
	return l.Filter("malformed()")
}

// Listing is the path of the list that is shown, for a form that asks for its state.
func (l Links) Listing() string { return l.Base + l.list(PathList) }

// List is the page of the list that is shown now.
func (l Links) List() string { return l.url(l.list(PathList), l.State.inList()) }

// Latest is the newest page under the current filter.
func (l Links) Latest() string { return l.url(l.list(PathList), l.State.fromStart()) }

// MessageList is Latest, but never the bare URL, which leads a browser to a source's first page.
func (l Links) MessageList() string {
	link := l.Latest()
	if !strings.Contains(link, "?") {
		link += "?view=list"
	}
	return link
}

// firstPage is the state of the newest page of the same list, with the same columns.
func (l Links) firstPage() State {
	s := l.State.fromStart()
	s.Layout = cmp.Or(l.Layout, l.State.Layout)
	return s
}

// samePage is the state of the page of the list that is shown, with the same columns.
func (l Links) samePage() State {
	s := l.State.inList()
	s.Layout = cmp.Or(l.Layout, l.State.Layout)
	return s
}

// Newest is Latest with the columns that are shown.
func (l Links) Newest() string { return l.url(l.list(PathList), l.firstPage()) }

// Older is the page of messages before a place.
func (l Links) Older(than Cursor) string {
	q := l.firstPage()
	q.Before = than
	return l.url(l.list(PathList), q)
}

// Newer is the page of messages after a place.
func (l Links) Newer(than Cursor) string {
	q := l.firstPage()
	q.After = than
	return l.url(l.list(PathList), q)
}

// Filter is the newest page under another filter.
func (l Links) Filter(filter string) string {
	q := l.State.fromStart()
	q.Q, q.Damaged = filter, false
	return l.url(l.list(PathList), q)
}

// Filters is Filter for many short filters, with the columns that are shown.
func (l Links) Filters() func(filter string) string {
	s := l.firstPage()
	s.Q, s.Damaged = "", false
	return l.around(l.list(PathList), s, "q")
}

// Undecided is the newest page with the messages that the filter cannot decide, or without them.
func (l Links) Undecided(show bool) string {
	q := l.State.fromStart()
	q.Damaged = show
	return l.url(l.list(PathList), q)
}

// Facet is the current page with the values of an operand counted; "" counts none.
func (l Links) Facet(operand string) string { return l.Facets()(operand) }

// Facets is Facet for many operands.
func (l Links) Facets() func(operand string) string {
	at, q := l.stay()
	q.Facet = ""
	return l.around(at, q, "facet")
}

// Sort is the list in another order, of everything that matches.
func (l Links) Sort(by Sort) string {
	at, q := l.stay()
	q.Sort = by
	q.Layout = l.Layout
	q.Before, q.After, q.Oldest, q.Steps = "", "", false, false
	return l.url(at, q)
}

// GoLive is the newest page under the current filter, in the order that new messages can be added
// to.
func (l Links) GoLive() string {
	q := l.firstPage()
	q.To, q.Sort, q.Damaged, q.Steps = time.Time{}, Sort{}, false, false
	return l.url(l.list(PathList), q)
}

// And is the newest page under the current filter and one more condition.
func (l Links) And(condition string) string { return l.Ands()(condition) }

// Ands is And for many conditions.
func (l Links) Ands() func(condition string) string {
	if IsLong(l.State.Q) {
		q := l.firstPage()
		q.And, q.Damaged = "", false
		return l.around(l.list(PathList), q, "and")
	}
	conjoin := query.Conjoiner(l.State.Q)
	q := l.firstPage()
	q.Q, q.Damaged = "", false
	under := l.around(l.list(PathList), q, "q")
	return func(condition string) string { return under(conjoin(condition)) }
}

// Follow leads to the conversation of a condition's matches in all sources. It is "" for a condition that is too long for
// a link, unless that is the page's filter.
func (l Links) Follow(condition string) string {
	if condition == "" || (IsLong(condition) && condition != l.State.Q) {
		return ""
	}
	return l.followURL(PathFollow, State{Q: condition, known: l.State.known})
}

// FollowFrom is Follow from the ids of a message too. The condition may be "".
func (l Links) FollowFrom(k Key, condition string) string {
	if l.Pasted != "" {
		return l.Follow(condition)
	}

	link := l.followURL(PathFollow, State{Q: condition})
	separator := "?"
	if strings.Contains(link, "?") {
		separator = "&"
	}
	return link + separator + "m=" + url.QueryEscape(k.Stamped())
}

// Conversation is where Follow ends. It spells out a long filter too, so that the URL outlasts the process.
func (l Links) Conversation(filter string) string {
	return l.followURL(PathList, State{Q: filter, Steps: true, known: keyed{only: true}})
}

func (l Links) followURL(path string, s State) string {
	s.Zone = l.State.Zone
	s.Dialect = l.State.Dialect

	l = l.OfAllSources()
	return l.url(l.list(path), s)
}

// NewestFirst is the ordinary list of a conversation's messages.
func (l Links) NewestFirst() string {
	q := l.State.fromStart()
	q.Steps = false
	return l.url(l.list(PathList), q)
}

// Between is the newest page of messages received in [from, to).
func (l Links) Between(from, to time.Time) string {
	q := l.State.fromStart()
	q.From, q.To = from, to
	return l.url(l.list(PathList), q)
}

// stay is the path and the state of the current page, the opened message included. It is not a page
// without a list.
func (l Links) stay() (string, State) {
	l.State.Layout = cmp.Or(l.Layout, l.State.Layout)
	if l.Open == (Key{}) {
		return l.list(PathList), l.State.inList()
	}
	q := l.State
	q.Full = false
	return l.message(&q, l.Open), q
}

// AddColumns is AddColumn for many columns.
func (l Links) AddColumns() func(path string) string {
	at, q := l.stay()
	with := l.around(at, q, "cols")
	return func(path string) string {
		if slices.Contains(q.Columns, path) {
			return with("")
		}
		return with(path)
	}
}

// DropColumn is the current page without a column.
func (l Links) DropColumn(path string) string {
	at, q := l.stay()
	var rest []string
	for _, c := range q.Columns {
		if c != path {
			rest = append(rest, c)
		}
	}
	q.Columns = rest
	q.Layout = l.Layout
	if len(rest) == 0 { // the automatic columns return
		q.Layout = ""
	}
	if q.Sort.Path == path {
		q.Sort = Sort{}
	}
	return l.url(at, q)
}

// AutomaticColumns is the list without the columns that were chosen.
func (l Links) AutomaticColumns() string {
	if slices.Contains(l.State.Columns, l.State.Sort.Path) {
		l.State.Sort = Sort{}
	}
	l.State.Columns = nil
	l.State.Layout = ""
	return l.List()
}

// message is the path of a message. Beside the list of all sources it says so in q.
func (l Links) message(q *State, k Key) string {
	q.All = k.Source != "" && l.Source == ""
	q.message = k
	return messagePath(k)
}

// Message is a message beside the current list.
func (l Links) Message(k Key) string { return l.Messages()(k) }

// Permalink is a message by itself, to be passed on: it is this one or none, also when the explorer
// has been started again and the number means another message.
func (l Links) Permalink(k Key) string {
	l.State.Q = ""
	return l.placedKey(stamped(l.Base+messagePath(k), k), k)
}

// Messages is Message for many messages.
func (l Links) Messages() func(k Key) string {
	full := l.State.Full
	q := l.State.inList()
	q.Full = full
	// A message of a source stands beside the list of that source, or of all.
	var states [2]string
	for i, name := range []string{"", "any"} {
		l.message(&q, Key{Source: name})
		states[i] = question(q.Encode())
	}
	return func(k Key) string {
		state := states[0]
		if k.Source != "" {
			state = states[1]
		}
		return l.placedKey(stamped(l.Base+messagePath(k)+state, k), k)
	}
}

// Opened is a message in another state of the inspector.
func (l Links) Opened(k Key, change func(*State)) string {
	q := l.State
	change(&q)
	if l.Pasted != "" {
		u := l.Base + PathPaste + "?" + l.Pasted
		if v := q.Encode(); v != "" {
			u += "&" + v
		}
		return u
	}
	return l.url(l.message(&q, k), q)
}

// Form is the action of a form that opens a message, or pasted bytes, in another state.
func (l Links) Form(k Key) string {
	if l.Pasted != "" {
		return l.Paste()
	}
	return l.Base + messagePath(k)
}

// HiddenFields are the fields that such a form carries along: the bytes, if they are pasted, and
// the page's state without what the form asks for.
func (l Links) HiddenFields(without ...string) [][2]string {
	l.State.All = l.Open.Source != "" && l.Source == ""
	l.State.Layout = cmp.Or(l.Layout, l.State.Layout)
	fields := append(l.State.HiddenFields(without...), l.Open.fields()...)
	pasted, err := url.ParseQuery(l.Pasted)
	if err != nil {
		return fields
	}
	for _, name := range slices.Sorted(maps.Keys(pasted)) {
		for _, value := range pasted[name] {
			fields = append(fields, [2]string{name, value})
		}
	}
	return fields
}

// FilterFields are those that the filter's form carries along. It asks for the filter and the time
// range, and leads to the newest page.
func (l Links) FilterFields() [][2]string {
	return l.firstPage().HiddenFields("q", "filter", "and", "from", "to", "time", "damaged")
}

// FindFields are those that the form which looks for a name carries along.
func (l Links) FindFields() [][2]string { return l.samePage().HiddenFields("find") }

// Finding is the list with the names in its panel that contain a text.
func (l Links) Finding(text string) string {
	s := l.samePage()
	s.Find = text
	return l.url(l.list(PathList), s)
}

// Kinds is the kinds of messages under the current filter and range.
func (l Links) Kinds() string { return l.urlOn(l.list(PathKinds), l.State.fromStart(), OnKinds) }

// Draft is a schema of the headers under the current filter and range, to begin a contract with.
func (l Links) Draft() string { return l.urlOn(l.list(PathDraft), l.State.fromStart(), OnKinds) }

// Violating is the kinds of those of the messages that violate the contract.
func (l Links) Violating() string {
	s := l.State.fromStart()
	if IsLong(s.Q) {
		s.And = "violates()"
	} else {
		s.Q = query.Conjoin(s.Q, "violates()")
	}
	return l.urlOn(l.list(PathKinds), s, OnKinds)
}

// Changes is what is different since a time.
func (l Links) Changes(since time.Time) string {
	q := l.State.fromStart()
	q.Since = since
	return l.urlOn(l.list(PathKinds), q, OnKinds)
}

// LookLonger is the current page of kinds, which takes as long as it needs.
func (l Links) LookLonger() string {
	q := l.State
	q.Longer = true
	return l.urlOn(l.list(PathKinds), q, OnKinds)
}

// KindsForm is the action of a form that asks for kinds; KindsFields are those that it carries
// along beside what it asks for itself.
func (l Links) KindsForm() string { return l.Base + l.list(PathKinds) }

// KindsFields is described with KindsForm.
func (l Links) KindsFields(without ...string) [][2]string {
	s := State{Q: l.State.Q, Key: l.State.Key, Zone: l.State.Zone, From: l.State.From, To: l.State.To}
	s.Dialect, s.Since, s.Against, s.Clock = l.State.Dialect, l.State.Since, l.State.Against, l.State.Clock
	s.Left = l.State.Left
	return s.HiddenFields(without...)
}

// Views is the page of saved views, which can save the list that is shown.
func (l Links) Views() string { return l.urlOn(l.list(PathViews), l.State.fromStart(), OnViews) }

// Saved is a list to come back to: the newest page with what OnViews pages take.
func (l Links) Saved() string {
	return l.Placed(l.urlOn(l.list(PathList), l.State.fromStart(), OnViews), l.Shown...)
}

// Watches is what the watches have counted, as JSON.
func (l Links) Watches() string { return l.Base + PathWatches }

// Paste is the page that reads bytes from elsewhere.
func (l Links) Paste() string { return l.Base + PathPaste }

// Help is a page of the manual, such as "filters" or "limits#memory". The empty topic is its index.
func (l Links) Help(topic string) string { return strings.TrimSuffix(l.Base+PathHelp+"/"+topic, "/") }

// LookOn is where the form goes that has more of a queue looked at. It leads back to the list.
func (l Links) LookOn() string { return l.queueForm(l.State.fromStart(), ^Pages(0)) }

// Diff compares messages, in this order.
func (l Links) Diff(keys ...Key) string {
	v := url.Values{}
	for _, k := range keys {
		v.Add("m", k.Stamped())
	}
	if l.State.Dialect != "" {
		v.Set("dialect", l.State.Dialect)
	}
	u := l.Base + PathCompare
	if len(v) > 0 {
		u += "?" + v.Encode()
	}
	return u
}

// CompareForm is the action of a form that names the messages to compare.
func (l Links) CompareForm() string { return l.Base + PathCompare }

// DiffNext compares a message with the nearest older or newer one that has its exchange and routing
// key.
func (l Links) DiffNext(k Key, older bool) string {
	with := "newer"
	if older {
		with = "older"
	}
	return l.Base + PathCompare + "?m=" + url.QueryEscape(k.Stamped()) + "&with=" + with
}

// Download is the address of headers.bin, content-header.bin or body.bin.
func (l Links) Download(k Key, name string) string {
	return stamped(l.Base+messagePath(k)+"/"+name, k)
}

// Send is the page that sends a copy of a message. Like a Permalink, it never means another message or queue.
func (l Links) Send(k Key) string {
	l.State.Q = ""
	return l.placedKey(l.Download(k, "send"), k)
}

// BodyPrefix is as much of the body as was kept.
func (l Links) BodyPrefix(k Key) string { return l.Download(k, "body.bin?prefix=1") }

// JSON is the message as typed JSON.
func (l Links) JSON(k Key) string {
	return stamped(l.Base+sourcePath(k.Source)+messagesJSON+strconv.FormatUint(k.Seq, 10), k)
}

// Live is the address of the websocket under the current filter, without the cursor. Its rows show
// the values of the operands telling.
func (l Links) Live(telling ...string) string {
	state := l.State.fromStart()
	fields := state.fields(OnFeed)
	for _, operand := range telling {
		fields = append(fields, field{"telling", operand})
	}
	return l.Base + l.list(PathFeed) + question(encode(fields))
}

// Summary is where the total, the histogram and the values are counted over everything that the
// page lists.
func (l Links) Summary() string {
	return l.urlOn(l.list(PathSummary), l.State.fromStart(), OnSummary)
}

// Onward is where a search that took longer than a page may goes on from a place, for a page that
// has so many rows already.
func (l Links) Onward(from Cursor, rows int) string {
	q := l.State.fromStart()
	q.Before = from
	u := l.urlOn(l.list(PathOnward), q, OnList)
	if rows > 0 {
		u += "&" + RowsOfPage + "=" + strconv.Itoa(rows)
	}
	return u
}

// RowsOfPage is the parameter of Onward that says how many rows the page has.
const RowsOfPage = "have"

// Export is a file of everything that the page lists, in the form of this extension, whatever page
// of it is shown. columns: the file has the columns of the page.
func (l Links) Export(extension string, columns bool) string {
	return l.exportAt(PathExport+extension, columns)
}

func (l Links) exportAt(path string, columns bool) string {
	s := l.State.fromStart()
	s.Limit = 0
	if !columns {
		s.Columns = nil
	}
	return l.urlOn(l.list(path), s, OnExport)
}

// CutBodies and WholeBody are the parameters that hold a download to what a page has said about its bodies.
const (
	CutBodies = "cut"
	// AnyCutBodies is the value of CutBodies that sets no limit.
	AnyCutBodies = "any"
	WholeBody    = "whole"
)

// ExportBodies counts the bodies that an export would cut.
func (l Links) ExportBodies() string { return l.exportAt(PathExportBodies, false) }

// Complete is where the filter's input asks for names; the text before the cursor is added as q.
func (l Links) Complete() string { return l.Base + l.list(PathComplete) }

// Static is the address of an asset, given its hashed name.
func (l Links) Static(hashed string) string { return l.Base + PathStatic + hashed }
