package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestALinkSaysThatItsMessageMayBeAnother(t *testing.T) {
	long := func(end string) message { return message{body: []byte(strings.Repeat("x", 70<<10) + end)} }
	withID := long("a")
	withID.props = textProperty("message_id", "7")
	short := message{body: []byte("short")}

	for name, c := range map[string]struct {
		before, after []message // the link is to the last of before
		doubts        bool
	}{
		"a lookalike has its number":     {[]message{long("a")}, []message{long("b")}, true},
		"a lookalike has another number": {[]message{short, long("a")}, []message{long("b")}, true},
		"it has an id":                   {[]message{short, withID}, []message{withID}, false},
		"the link covers all of it":      {[]message{long("a"), short}, []message{short}, false},
	} {
		t.Run(name, func(t *testing.T) {
			first := explorerRun(t, 1, c.before)
			link := first.permalink(len(c.before))
			if find(first.get(link).want(http.StatusOK).html(), "id", "may-be-another") != nil {
				t.Error("the run that has made the link doubts it")
			}

			page, _ := explorerRun(t, 2, c.after).follow(link)
			if got := find(page.want(http.StatusOK).html(), "id", "may-be-another") != nil; got != c.doubts {
				t.Errorf("got the note %t, want %t", got, c.doubts)
			}
		})
	}
}

func TestCopyAfterARestartNeverGivesAnotherHeader(t *testing.T) {
	first, second := strings.Repeat("1", 70<<10), strings.Repeat("2", 70<<10)
	delivery := func(redelivered bool) []message {
		return []message{{headers: encode.Table(func(e *encode.Encoder) {
			if redelivered {
				e.Int64("x-delivery-count", 1)
			}
			e.Str("first", first)
			e.Str("second", second)
		}), props: textProperty("message_id", "7")}}
	}

	before := explorerRun(t, 1, delivery(false))
	link, _ := attr(find(find(before.get("/m/1").html(), "data-path", "second"), "class", "copy js"), "data-url")

	for name, f := range map[string]*fixture{"the same run": before, "the same bytes": explorerRun(t, 2, delivery(false))} {
		if got := string(f.get(link).want(http.StatusOK).body); got != second {
			t.Errorf("%s: got %.10s…, want the second header", name, got)
		}
	}

	moved := explorerRun(t, 2, delivery(true))
	moved.get(link).want(http.StatusConflict).wantText("load it again")
	moved.get(before.permalink(1) + "&part=bytes&b=4-9").want(http.StatusConflict)
	moved.get(before.permalink(1) + "&part=value").want(http.StatusOK) // the whole table
	moved.get(strings.TrimSuffix(link, "&part=value")).wantHeader("Location", moved.permalink(1))
}

func TestHeadSaysWhyADownloadWouldFail(t *testing.T) {
	f := withSpareBodies(t)
	f.addBodies(1, 1<<20)
	files := []string{"/m/1/body.bin", "/m/1/message.zip?cut=0"}
	for _, file := range files {
		f.do(http.MethodHead, file).want(http.StatusOK)
	}

	f.addBodies(2*exportedBodies, 1<<20)
	for _, file := range files {
		if reason := f.do(http.MethodHead, file).want(http.StatusConflict).Header.Get(reasonHeader); !strings.Contains(reason, "bod") {
			t.Errorf("%s: got the reason %q, want one about the body", file, reason)
		}
	}
}
