package web

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestRowsShowTheTextOfCompressedBodies(t *testing.T) {
	for _, plain := range []int{5, 0} {
		f := newFixture(t)
		var want []string
		for i := range 7 {
			want = append(want, fmt.Sprint("order-", i))
			m := message{body: []byte(`{"id":"` + want[i] + `"}`)}
			if i >= plain {
				m = gzipMessage(string(m.body))
			}
			f.add(m)
		}

		page := f.get("/").want(http.StatusOK).wantText(want...)
		if strings.Contains(string(page.body), "Body CRC") {
			t.Errorf("with %d plain bodies, the list has the column Body CRC", plain)
		}
	}
}

func TestTheCSVForExcelHasDates(t *testing.T) {
	const sent = 1796119200

	f := fixtureWith(t, []message{{
		props:   []wire.Property{{Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, sent)}},
		headers: encode.Table(func(e *encode.Encoder) { e.Timestamp("due", sent+60); e.Int64("n", sent) }),
	}})

	for link, want := range map[string]string{
		"/export.excel.csv?shown=$time&shown=$timestamp&shown=due&shown=n": ",2026-12-01 10:00:00,2026-12-01 10:00:00,2026-12-01 10:01:00,1796119200",
		"/export.excel.csv?cols=$timestamp&cols=due":                       ",2026-12-01 10:00:00,2026-12-01 10:01:00",
		"/export.csv?cols=$timestamp":                                      ",1796119200",
	} {
		if got := strings.TrimSpace(string(f.get(link).want(http.StatusOK).body)); !strings.HasSuffix(got, want) {
			t.Errorf("%s: got %q, want it to end in %q", link, got, want)
		}
	}
}
