package history

import (
	"errors"
	"os"
	"testing"
)

func TestState_SurvivesRestartAndDeletion(t *testing.T) {
	dir := fresh(t)
	s := open(t, dir, Config{})
	if got, err := s.State("offset"); got != nil || err != nil {
		t.Fatalf("before the first save: %q, %v", got, err)
	}
	for _, name := range []string{"", "../x", "a/b", "a.tmp", "A"} {
		if s.SaveState(name, nil) == nil {
			t.Errorf("the name %q is accepted", name)
		}
	}
	err := errors.Join(s.SaveState("offset", []byte("first")), s.SaveState("offset", []byte("2nd")))
	if err = errors.Join(err, os.RemoveAll(dir), s.Close()); err != nil {
		t.Fatal(err)
	}
	view, err := View(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := view.State("offset"); string(got) != "2nd" || err != nil {
		t.Errorf("after a restart: %q, %v", got, err)
	}
	if err := errors.Join(view.SaveState("offset", nil), view.Close()); !errors.Is(err, ErrReadOnly) {
		t.Errorf("a view saves: %v", err)
	}
}

func TestSaveState_IsAtomic(t *testing.T) {
	for left := 0; ; left++ {
		d := newMemoryDisk()
		s, err := openOn(d, "folder", Config{})
		if err != nil {
			t.Fatal(err)
		}
		if err := s.SaveState("offset", []byte("old")); err != nil {
			t.Fatal(err)
		}
		d.left, d.forever = left, true
		failure := s.SaveState("offset", []byte("the new one"))
		for range 8 {
			if s, err = openOn(d.crash(), "folder", Config{}); err != nil {
				t.Fatal(err)
			}
			got, err := s.State("offset")
			if err != nil || (string(got) != "the new one" && (failure == nil || string(got) != "old")) {
				t.Fatalf("operation %d (%v): %q, %v", left, failure, got, err)
			}
		}
		if failure == nil {
			return
		}
	}
}
