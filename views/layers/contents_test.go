package layers

import (
	"testing"

	"github.com/tinylib/msgp/msgp"
)

func TestMessagePack_WritesFloatsAsJSONDoes(t *testing.T) {
	if rows, _ := MessagePack(msgp.AppendFloat64(nil, 5000000001), 10); len(rows) != 1 || rows[0].Text != "5000000001" {
		t.Errorf("got %+v, want 5000000001", rows)
	}
}
