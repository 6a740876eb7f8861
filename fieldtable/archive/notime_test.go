package archive

import "testing"

func TestNoTimeMarksSurviveGrowth(t *testing.T) {
	a := New(Config{})
	isMarked := func(seq uint64) bool { return seq >= 70 && seq <= 1000 && seq%7 == 0 }
	for seq := range uint64(1100) {
		if isMarked(seq) {
			a.MarkNoTime(seq)
		}
	}

	for seq := range uint64(5000) {
		if got := a.Origin().NoTime(seq); got != isMarked(seq) {
			t.Errorf("NoTime(%d) = %t", seq, got)
		}
	}
	if got := a.Origin().LastNoTime(); got != 994 {
		t.Errorf("the last mark is %d, want 994", got)
	}
	if new(Origin).NoTime(1) || (Message{}).Origin().NoTime(1) {
		t.Error("a message of no archive is marked")
	}
}
