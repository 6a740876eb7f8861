package management

import (
	"encoding/json"
	"testing"
)

func TestLeadership(t *testing.T) {
	for response, want := range map[string]Leadership{
		`{"leader":"a","members":["a","b","c"],"online":["a","b"],"messages_ready":0}`: LeaderOfEmptyQueue,
		`{"leader":"a","members":["a"],"online":["a"]}`:                                LeaderOfEmptyQueue,
		`{"leader":"a","members":["a","b","c"],"online":["a"],"messages_ready":0}`:     NoLeader,
		`{"leader":"a","members":["a","b"],"online":["a"]}`:                            NoLeader,
		`{"leader":"a","members":["a","b","c"],"online":["b","c"]}`:                    NoLeader,
		`{"leader":null,"members":["a"],"online":[]}`:                                  NoLeader,
		`{"leader":"a","members":["a"],"online":["a"],"messages_ready":3}`:             LeaderUnknown,
		`{"leader":"a","members":["a"],"online":[],"online":["a"]}`:                    NoLeader,
		`{}`: LeaderUnknown,
	} {
		var q quorumState
		if err := json.Unmarshal([]byte(response), &q); err != nil {
			t.Fatal(err)
		}
		if got := q.leadership(); got != want {
			t.Errorf("%s: got %d, want %d", response, got, want)
		}
	}
}
