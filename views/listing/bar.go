package listing

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// QueryBar is the filter, its time range and the live control.
type QueryBar struct {
	Query string // as typed
	// Error says what is wrong with Query; nil = nothing.
	Error *query.Error
	// Reading is set where the search box's input could be understood in another way too.
	Reading Reading
	// Chips are the parts of the filter joined by AND, each with what is left when it is taken out.
	// Nil draws none.
	Chips []Chip
	// Explain is set if the list is filtered. It is not rendered.
	Explain *query.Explain
	// Live says that the page shows the newest messages, so that new ones may be put above them.
	// False on older pages and on a bounded time range.
	Live bool
	// Run tells this run of the explorer from another: numbers of messages mean nothing in another.
	Run     string
	Started time.Time // this run
	// Telling are the operands whose values the rows show, for the live feed to go on with.
	Telling []string
	// Exports are the forms of file that the matches can be had in; nil: none. ExportLimit is how
	// many messages a file holds at most.
	Exports     []ExportForm
	ExportLimit int
	// Acts says that the messages are in a queue that can be acted on.
	Acts bool
	// StepsURL shows the matches as a conversation. "": it is not offered.
	StepsURL string
}

// Chip is one part of a filter.
type Chip struct {
	Text    string
	Without string // the filter without it
}
