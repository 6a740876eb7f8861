package query

import (
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// walkedOperands lists the paths in a body, with a ! after each repeat. It does not enter a member that is called skip.
func walkedOperands(w *fieldWalker, text string) (operands string, whole bool) {
	var all []string
	w.open(bodyMessage("", 0), nil)
	whole = w.walkBody(body.Text{Bytes: []byte(text), Whole: true}, nil, func() body.Next {
		w.read()
		all = append(all, w.path().operand)
		if w.isRepeat() {
			all[len(all)-1] += "!"
		}

		if string(w.level().name) == "skip" {
			return body.Skip
		}
		return body.Enter
	})
	return strings.Join(all, " "), whole
}

func TestWalkThroughBodies(t *testing.T) {
	var w fieldWalker // each case finds the paths of those before it in the cache
	for _, c := range []struct {
		name, text, want string
		whole            bool
	}{
		{"nested", `{"a":{"b":1},"c":[{"d":2}]}`, "$body.a $body.a.b $body.c $body.c[*] $body.c[*].d", true},
		{"another order", `{"c":1,"a":{"d":1,"b":1}}`, "$body.c $body.a $body.a.d $body.a.b", true},
		{"repeated", `{"a":1,"\u0061":2}`, "$body.a $body.a!", true},
		{"escapes in a name and its value", `{"\u0078":"y\t"}`, "$body.x", true},
		{"JSON in a string", `{"a":"{\"b\":1}","c":"{no"}`, "$body.a $body.a.b $body.c", true},
		{"skipped", `{"skip":{"a":1},"b":2}`, "$body.skip $body.b", true},
		{"truncated", `{"a":{"b":"te`, "$body.a $body.a.b", false},
		{"a long name", `{"` + strings.Repeat("n", longestWalkedPath+1) + `":{"a":1},"b":1}`, "  $body.b", true},
	} {
		if got, whole := walkedOperands(&w, c.text); got != c.want || whole != c.whole {
			t.Errorf("%s: got %q, %t; want %q, %t", c.name, got, whole, c.want, c.whole)
		}
	}
}

func TestWalkCachesALimitedNumberOfPaths(t *testing.T) {
	var members []string
	for i := range mostCachedPaths + 10 {
		members = append(members, fmt.Sprintf(`"k%d":1`, i))
	}

	var w fieldWalker
	got, _ := walkedOperands(&w, "{"+strings.Join(members, ",")+"}")
	if n := len(strings.Fields(got)); n != len(members) || len(w.paths.inside) != mostCachedPaths {
		t.Errorf("it has walked %d paths and cached %d, want %d and %d", n, len(w.paths.inside), len(members), mostCachedPaths)
	}

	walkedOperands(&w, `{"a":1}`)
	if len(w.paths.inside) != 1 {
		t.Errorf("the next walk has %d cached paths, want only its own", len(w.paths.inside))
	}
}
