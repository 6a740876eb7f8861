package answer

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestOutbox_DoesNotWaitForItsReader(t *testing.T) {
	r, w := io.Pipe()
	o := NewOutbox(w, func() { t.Error("it failed") })
	var want strings.Builder
	for i := range 1000 {
		if _, err := fmt.Fprintf(io.MultiWriter(o, &want), "%10000d", i); err != nil {
			t.Fatal(err)
		}
	}

	go func() { w.CloseWithError(o.Close()) }()
	got, err := io.ReadAll(r)
	if err != nil || string(got) != want.String() {
		t.Errorf("got %d bytes and %v, want the %d that were written", len(got), err, want.Len())
	}
}

func TestOutbox_ReportsAClosedPipe(t *testing.T) {
	r, w := io.Pipe()
	r.CloseWithError(io.ErrClosedPipe)
	failed := make(chan struct{})
	o := NewOutbox(w, func() { close(failed) })

	if _, err := o.Write([]byte("a")); err != nil {
		t.Fatal(err)
	}
	<-failed

	if err := o.Close(); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %v, want a closed pipe", err)
	}
}
