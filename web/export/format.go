// Package export writes messages as files. Its writers know messages and no server: what is
// exported, and to whom, is decided by whoever calls them.
//
// A form of file is a value of type [Format] in a file of its own, and a line of [Formats].
// Addresses, the menu and the documentation are made from, or held against, that list.
package export

import (
	"fmt"
	"io"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/exportcomment"
)

// Format is a form that messages leave the explorer in.
type Format struct {
	Extension string // of the file's name and of its address, without a dot
	Type      string // media type
	Label     string // what it is called
	Use       string // what it is good for, in a few words
	Columns   bool   // it has the columns that are shown
	// Compressed: compressing a file again would be a waste of time.
	Compressed bool
	// Decodes: the header table of every message is decoded whole.
	Decodes bool
	// Most is how many messages one file holds at most; 0: any number.
	Most int
	// Memory is what writing a file takes, in bytes, and Kept what every message in it adds to
	// that.
	Memory, Kept int64
	// Copies is how many times a message is in memory while it is written.
	Copies int64
	// Begin starts a file on w.
	Begin func(w io.Writer, s Selection) (Writer, error)
}

// Formats are all forms, the most useful first.
func Formats() []Format {
	return []Format{
		jsonLines(),
		zipFolders(),
		spreadsheet(),
		excelSheet(),
		wireshark(),
		parquetRows(),
	}
}

// Writer writes one file. Its memory must not grow with the number of messages by more than a few
// bytes each.
type Writer interface {
	Write(m archive.Message) error
	// Close writes what comes last. It does not close what is below it.
	Close() error
}

// Cutter is a Writer of a form that can say of a file that it is not whole.
type Cutter interface {
	// Cut ends a file for which so many messages were evicted before they were written. It takes
	// the place of Close.
	Cut(missing int) error
}

// Selection is what a file is made of: the messages that match a filter, all of them or the newest.
type Selection struct {
	Filter  *query.Filter
	Dialect *fieldtable.Dialect // reads the tables
	// DialectOf returns the dialect of one message, for sources that differ. Nil: Dialect reads all.
	DialectOf func(archive.Message) *fieldtable.Dialect
	// Columns are the values that a table of messages shows of each, Paths what they are called.
	Columns []*query.Operand
	Paths   []string
	// Shown are the paths of the columns of a page. If set, a table has them and Columns in the page's form:
	// printable bytes as text, nested values as plain JSON, and a traced message without its wrapper.
	Shown []string
	// Sourced: the messages are of several sources, each with numbers of its own.
	Sourced bool
	// Sources, if set, returns the names of all sources that were searched. Close records those without a message.
	Sources func() []string
	// Last is the largest sequence number of the messages, Count how many there are. Nothing is
	// selected where Count is 0.
	Last  uint64
	Count int
	// More: older ones match too, and were left out because of a limit.
	More bool
	// Incomplete says which messages of the source could not be searched; empty: none.
	Incomplete string
	// Late, if set, gets Incomplete while the file is written, as when a queue is read. Close looks at it.
	Late *string
	// Alone: it is one message that was asked for by its number, Last.
	Alone bool
	// Bulk lets a format use all cores, and more than its Memory.
	Bulk bool
}

func (s Selection) dialect(m archive.Message) *fieldtable.Dialect {
	if s.DialectOf != nil {
		return s.DialectOf(m)
	}
	return s.Dialect
}

// String says what a file holds, for those who find it later.
func (s Selection) String() string {
	if s.Alone {
		return exportcomment.Prefix + fmt.Sprintf("message %d", s.Last)
	}
	what := exportcomment.Prefix + "every message that was kept"
	if !s.Filter.MatchesAll() {
		filter := s.Filter.String()
		if len(filter) > maxFilterText {
			filter = strings.ToValidUTF8(filter[:maxFilterText], "") + "…"
		}
		what = exportcomment.Prefix + "messages that match " + filter
	}
	// Package capture recognizes the rest.
	if s.More {
		what = exportcomment.WithLimit(what, s.Count)
	}
	if unsearched := s.unsearched(); unsearched != "" {
		what = exportcomment.WithUnsearched(what, unsearched)
	}
	return what
}

// maxFilterText leaves room in the comment of a zip for what follows the filter.
const maxFilterText = maxZipComment - 320

func (s Selection) unsearched() string {
	if s.Late != nil {
		return *s.Late
	}
	return s.Incomplete
}

// Remark says in a few words which matches a file lacks. It is empty if the file has all of them.
func (s Selection) Remark() string {
	unsearched := s.unsearched()
	switch {
	case !s.More:
		return unsearched
	case unsearched == "":
		return fmt.Sprintf("incomplete (limit): only the newest %d of the matches", s.Count)
	}
	return fmt.Sprintf("%s; only the newest %d of the matches", unsearched, s.Count)
}

// FileName is the name of a file of s. A limit that left something out shows there; nothing that a
// publisher wrote does.
func (f Format) FileName(s Selection) string {
	if s.More {
		return fmt.Sprintf("headerglass-export-newest-%d.%s", s.Count, f.Extension)
	}
	return "headerglass-export." + f.Extension
}
