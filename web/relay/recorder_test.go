package relay

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/history"
)

// recording opens a history, and an archive with it that redacts the header tenant.
func recording(t *testing.T, dir string) Config {
	t.Helper()
	h, err := history.Open(filepath.Join(dir, "relay"), history.Config{DropOldest: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.Close() })
	redact, err := archive.ParseRedaction("tenant")
	if err != nil {
		t.Fatal(err)
	}
	return Config{History: h, Archive: archive.New(archive.Config{
		MaxBytes: 1 << 20, BodyLimit: 64 << 10, Shelf: h, Redact: redact,
	})}
}

func TestHistoryOutlastsARun(t *testing.T) {
	dir := t.TempDir()
	story := append(greeting("PLAIN", plainResponse()),
		"c", confirmSelect, published("e", "k", 1, tenants("s3cret"), []byte("one")),
		published("e", "k", 0, nil, []byte("two")),
		"s", content(1, wire.MethodBasicReturn, args(uint16(312), "NO_ROUTE", "e", "k"), nil, []byte("one")),
		basic(1, wire.MethodBasicAck, args(uint64(2), uint8(1))),
		content(1, wire.MethodBasicDeliver, args("ctag", uint64(1), uint8(1), "e", "k"), nil, []byte("two")),
		"c", basic(1, wire.MethodBasicAck, args(uint64(1), uint8(0))))
	first := playWith(t, recording(t, dir), story...)
	first.stop()
	if err := first.cfg.History.Close(); err != nil {
		t.Fatal(err)
	}
	r := playWith(t, recording(t, dir), story...)
	r.stop()
	var got []string
	for m := range r.cfg.Archive.Snapshot().Forward(0) {
		said := fmt.Sprintf("%d %s %s %t", m.Seq(), m.Method(), m.Body(), m.Redelivered())
		if p := r.Passage(m.Seq()); p != nil {
			said += fmt.Sprintf(" %q %v", p.Outcome, slices.Concat(p.Published, p.Delivered, p.Returned))
		}
		got = append(got, said)
	}
	want := []string{
		"1 publish one false", "2 publish two false", "3 return one false", "4 deliver two true",
		`5 publish one false "returned" [7]`, `6 publish two false "confirmed" [8]`,
		`7 return one false "" [5]`, `8 deliver two true "acknowledged" [6]`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("shown:\n%s", strings.Join(got, "\n"))
	}
	log, err := os.ReadFile(firstLog(dir))
	if err != nil || !bytes.Contains(log, []byte("tenant")) || bytes.Contains(log, []byte("s3cret")) {
		t.Errorf("the log should have the header's name, and neither its value nor the password: %q, %v", log, err)
	}
}

func firstLog(dir string) string { return filepath.Join(dir, "relay", "00000000000000000001.log") }

// While the history cannot be written, messages pass and are counted. Their outcomes do not go to
// the messages that are written afterwards.
func TestHistoryFailsAndRecovers(t *testing.T) {
	dir, broker := t.TempDir(), listen(t)
	cfg := recording(t, dir)
	cfg.Address = broker.Addr().String()
	r := run(t, cfg)
	client, server := pair(t, r, broker)
	send(t, client, append([]byte(opening), confirmSelect...))
	expect(t, server, append([]byte(opening), confirmSelect...))
	var sent uint64
	shown := func() bool {
		message := published("e", "k", 0, nil, nil)
		send(t, client, message)
		expect(t, server, message)
		sent++
		until(t, "it is shown or counted", func() bool {
			return r.Status().Relay.Unwritten+cfg.Archive.Stats().Stored == sent
		})
		return cfg.Archive.Stats().Stored > 0
	}
	log := firstLog(dir)
	if err := os.Rename(log, log+".aside"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(log, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if shown() {
		t.Error("a message is shown that is not in the folder")
	}
	notes := strings.Join(r.Status().Notes, " ")
	if !strings.HasPrefix(notes, "1 message could not be written and is not shown") || !strings.Contains(notes, "replaced") {
		t.Error(notes)
	}
	if err := os.Rename(log+".aside", log); err != nil {
		t.Fatal(err)
	}
	until(t, "messages are shown again", shown)
	answers := append(basic(1, wire.MethodBasicNack, args(sent-1, uint8(1))),
		basic(1, wire.MethodBasicAck, args(sent, uint8(0)))...)
	send(t, server, answers)
	expect(t, client, answers)
	r.stop()
	if all := passages(t, r); len(all) != 1 || all[0].Outcome != source.Confirmed {
		t.Errorf("%d messages, the first %+v", len(all), all[0])
	}
}

// A body is whole in the history or known not to be, in the log and in a sealed file.
func TestHistoryKnowsPartsOfBodies(t *testing.T) {
	body := bytes.Repeat([]byte("0123456789"), 20_000)
	whole := published("e", "k", 0, nil, body)
	cut := whole[:bytes.LastIndex(whole, []byte{wire.FrameEnd, wire.FrameBody})+1]
	const pairs = 9 // more than the archive holds, less than may wait to be read
	turns := []any{[]byte(opening)}
	for range pairs {
		turns = append(turns, whole, cut)
	}
	r := playWith(t, recording(t, t.TempDir()), turns...)
	r.stop()
	h := r.cfg.History
	until(t, "some are sealed", func() bool { return !h.Stats().Oldest.IsZero() })
	for seq := uint64(1); seq < 2*pairs; seq += 2 {
		if h.Lacks(seq, 200_000) || !h.Lacks(seq+1, 200_000) {
			t.Errorf("message %d should be whole, and the next one not", seq)
		}
		var rest bytes.Buffer
		if err := h.Rest(seq, 100_000, &rest); err != nil || !bytes.Equal(rest.Bytes(), body[100_000:]) {
			t.Errorf("message %d: %d octets, %v", seq, rest.Len(), err)
		}
	}
}
