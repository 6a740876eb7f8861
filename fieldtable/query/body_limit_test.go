package query

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestStopsAtLimit(t *testing.T) {
	const stored = 4096

	packed := func(text string) string {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, err := w.Write([]byte(text))
		if err = errors.Join(err, w.Close()); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	order := func(padding int) string { return `{"lines":"` + strings.Repeat("x", padding) + `","status":"failed"}` }
	small := packed(order(10))

	for _, tt := range []struct {
		name, body, encoding string
		field, text          bool
	}{
		{name: "whole", body: order(10)},
		{name: "cut", body: order(stored), field: true, text: true},
		{name: "cut after the field", body: `{"status":"failed","lines":"` + strings.Repeat("x", stored) + `"}`},
		{name: "cut base64", body: base64.StdEncoding.EncodeToString([]byte(order(stored))), encoding: "base64", field: true, text: true},
		{name: "more than is decompressed", body: packed(order(300_000)), field: true, text: true},
		{name: "damaged gzip", body: small[:len(small)-25]},
		{name: "whole text", body: "plain words"},
		{name: "cut text", body: strings.Repeat("plain words ", stored), text: true},
		{name: "cut, in an unknown encoding", body: order(stored), encoding: "br"},
	} {
		var properties []wire.Property
		if tt.encoding != "" {
			properties = append(properties, wire.Property{Name: "content_encoding", Raw: []byte(tt.encoding)})
		}
		size := uint64(len(tt.body))
		a := archive.New(archive.Config{BodyLimit: stored})
		a.Writer().Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size, properties...), BodySize: size}, time.Unix(1, 0))
		a.Writer().Body([]byte(tt.body))
		a.Writer().Commit()
		m := slices.Collect(a.Snapshot().Forward(0))[0]

		var s Scratch
		for filter, want := range map[string]bool{
			"$body.status = failed":   tt.field,
			"$body CONTAINS 'failed'": tt.text,
			"search('failed')":        tt.text,
			"tenant = acme":           false,
		} {
			q, err := Compile(filter)
			if err != nil {
				t.Fatal(err)
			}
			if got := q.StopsAtLimit(m, nil, &s); got != want {
				t.Errorf("%s, %s: got %t, want %t", tt.name, filter, got, want)
			}
		}

		status, err := CompileOperand("$body.status")
		if err != nil {
			t.Fatal(err)
		}
		if got := status.StopsAtLimit(m, nil, &s); got != tt.field {
			t.Errorf("%s, the value: got %t, want %t", tt.name, got, tt.field)
		}
	}
}
