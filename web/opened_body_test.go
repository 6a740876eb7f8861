package web

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/export"
)

func messagePack(body string) message {
	return message{props: []wire.Property{{Name: "content_type", Raw: []byte("application/msgpack")}}, body: []byte(body)}
}

func TestMessagePackThatEndsEarlySaysSo(t *testing.T) {
	page := fixtureWith(t, []message{messagePack("\x82\xa2id\x07\xa4note\xaacut")}).get("/m/1")
	page.wantText("The body ends early")
	if strings.Contains(string(page.body), "These are the first") {
		t.Error("the page blames a limit")
	}
}

func TestFlatMessagePackIsJSONBesideItsBytes(t *testing.T) {
	f := fixtureWith(t, []message{messagePack("\x81\xa2id\x07"), messagePack("\x81\xa2id")})
	wants := []string{`"body":{"id":7},"body_base64":"gaJpZAc="}`, `"body":null,"body_base64":"gaJpZA=="}`}

	for m := range f.archive.Snapshot().Forward(0) {
		if got := string(new(export.Flat).Append(nil, m, f.sources.View().DialectOf(m))); !strings.HasSuffix(got, wants[m.Seq()-1]) {
			t.Errorf("got %s, want it to end in %s", got, wants[m.Seq()-1])
		}
	}
}

func TestABodyWithALatin1ByteHasItsCell(t *testing.T) {
	f := fixtureWith(t, []message{{body: []byte(`{"name":"Ann"}`)}, {body: []byte("{\"name\":\"M\xfcller\"}")}})
	f.get("/?view=list").wantText("ller&#34;}", `\xfc`)
}
