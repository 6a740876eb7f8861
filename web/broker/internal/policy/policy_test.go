package policy

import (
	"encoding/json"
	"fmt"
	"testing"
)

func TestResolve(t *testing.T) {
	const (
		limit2 = `"definition":{"delivery-limit":2}`
		limit9 = `"definition":{"delivery-limit":9}`
	)
	for _, tc := range []struct{ name, user, operator, queue, kind, want string }{
		{"no policy", ``, ``, "q", "quorum", `[:]`},
		{"no match", `{"name":"a","pattern":"^x",` + limit2 + `}`, ``, "q", "quorum", `[:]`},
		{"unanchored", `{"name":"a","pattern":"dlq",` + limit2 + `}`, ``, "o.dlq.1", "quorum", `[a:2]`},
		{"lookahead", `{"name":"a","pattern":"^(?!amq\\.)",` + limit2 + `}`, ``, "q", "quorum", `[a:2]`},
		{"lookahead excludes", `{"name":"a","pattern":"^(?!amq\\.)",` + limit2 + `}`, ``, "amq.q", "quorum", `[:]`},
		{"a dot is one byte", `{"name":"a","pattern":"^..$",` + limit2 + `}`, ``, "я", "quorum", `[a:2]`},
		{"unreadable pattern", `{"name":"a","pattern":"(?R)",` + limit2 + `}`, ``, "q", "quorum", `[a:2 :]`},
		{"other kind", `{"name":"a","apply-to":"classic_queues",` + limit2 + `}`, ``, "q", "quorum", `[:]`},
		{"exchanges only", `{"name":"a","apply-to":"exchanges",` + limit2 + `}`, ``, "q", "quorum", `[:]`},
		{"priority", `{"name":"a",` + limit2 + `},{"name":"b","priority":1,` + limit9 + `}`, ``, "q", "quorum", `[b:9]`},
		{"equal priority", `{"name":"a",` + limit2 + `},{"name":"b",` + limit9 + `}`, ``, "q", "quorum", `[a:2 b:9]`},
		{
			"a mirroring policy may be skipped",
			`{"name":"a",` + limit2 + `},{"name":"ha","priority":5,"definition":{"ha-mode":"all"}}`,
			``, "q", "quorum", `[ha: a:2]`,
		},
		{"operator is lower", `{"name":"a",` + limit9 + `}`, `{` + limit2 + `}`, "q", "quorum", `[a:2]`},
		{"user is lower", `{"name":"a",` + limit2 + `}`, `{` + limit9 + `}`, "q", "quorum", `[a:2]`},
		{"user is unlimited", `{"name":"a","definition":{"delivery-limit":-1}}`, `{` + limit9 + `}`, "q", "quorum", `[a:9]`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var user, operator []Policy
			if json.Unmarshal([]byte("["+tc.user+"]"), &user) != nil ||
				json.Unmarshal([]byte("["+tc.operator+"]"), &operator) != nil {
				t.Fatal("the case is not valid JSON")
			}
			var got []string
			for _, e := range NewSet(user, operator).Resolve(tc.queue, tc.kind) {
				got = append(got, e.Name+":"+string(e.Definition["delivery-limit"]))
			}
			if fmt.Sprint(got) != tc.want {
				t.Errorf("got %v, want %s", got, tc.want)
			}
		})
	}
}
