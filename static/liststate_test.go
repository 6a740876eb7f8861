package static

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// outliveTheirList has the variables of the scripts that are not in perList of liststate.js, and why.
var outliveTheirList = []struct{ file, names, because string }{
	{"app.js", "prefix", "it is of the keyboard"},
	{"complete.js", "items start at asked timer", "they are of the text in the box, which may be typed while a list arrives"},
	{"current.js", "socket fetching calledAt", "they are of the connection"},
	{"dom.js", "fading", "the toast stays"},
	{"exports.js", "counting", "the next list must abort it"},
	{"facets.js", "pointer used sorted spaced", "they keep the sidebar still from one list to the next"},
	{"heartbeat.js", "refused", "it is of the login"},
	{"inspect.js", "runs nodes pinned cursor anchor box followed part article wantsBytes wantsSection requestedTab notedAt turning pointer wheeled",
		"they are of the open message, and inspect reads each one anew"},
	{"listevents.js", "shown", "the next list must abort it"},
	{"liststate.js", "typed sent", "they are for the next list"},
	{"live.js", "socket attempts timer polls heard called offline leaving", "they are of the connection"},
	{"live.js", "byHand held aiming pointer", "they are of the user's hand"},
	{"onward.js", "going", "the next list must abort it"},
	{"outage.js", "troubles news hasRefused probing isServed isRefused", "they are of the connection"},
	{"pulse.js", "isResending", "it lasts for one call"},
	{"rows.js", "loading opening stepsAhead", "the next list must cancel the request for a message"},
	{"rows.js", "readingTop placedTop", "the open message keeps its place"},
	{"send.js", "checking timer isSending isStale", "its page has no list"},
	{"steady.js", "mouse pressed", "they are of the user's hand"},
	{"summary.js", "brushing", "it is of the user's hand"},
	{"ticks.js", "undo", "it is for the next list"},
	{"tracing.js", "dueAt refused", "they are of the connection"},
	{"update.js", "wanted clicks request isLoading listName shownURL released", "they lead from one list to the next"},
	{"valuesearch.js", "timer request", "the next search must abort them"},
}

// scriptVariable matches a variable of a module, and a collection that begins empty.
var scriptVariable = regexp.MustCompile(`(?m)^(?:export )?(?:let (\w+)|const (\w+) = (?:\[\]|new (?:Set|Map)\(\));)`)

func TestStateGoesWithItsList(t *testing.T) {
	excused := []string{"app.js keys"} // filled once
	for _, e := range outliveTheirList {
		for name := range strings.FieldsSeq(e.names) {
			excused = append(excused, e.file+" "+name)
		}
	}

	scripts, err := fs.Glob(embedded, "*.js")
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, file := range scripts {
		source, err := embedded.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range scriptVariable.FindAllStringSubmatch(string(source), -1) {
			found = append(found, file+" "+match[1]+match[2])
		}
	}

	for _, variable := range found {
		if !slices.Contains(excused, variable) {
			t.Errorf("%s would outlive its list: put it into perList, or say in outliveTheirList why it may", variable)
		}
	}
	for _, variable := range excused {
		if !slices.Contains(found, variable) {
			t.Errorf("%s no longer exists", variable)
		}
	}
}
