package broker

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

// TestSentencesNameNoFlag: the flags are the program's, which fills them in as Remedies.
func TestNamedAPIIsNotAskedFor(t *testing.T) {
	c, err := newChecker(Config{
		URL: "amqp://broker.invalid", ManagementURL: "http://broker.invalid", Queue: "q", AcceptRedeliveryCount: true,
		Remedies: Remedies{Limit: "name the API", Management: "name the API", Accept: "accept RISK"},
	})
	must(t, err)

	got := c.check(&preflight.Facts{
		Mode: source.Peek, Queue: preflight.Queue{Type: "quorum", DeliveryLimit: preflight.UnknownLimit}, APIFailure: errors.New("it is down"),
	}).Msg + c.cfg.Remedies.Management
	if !strings.HasSuffix(got, "it is down. To continue, accept unknown-limit.") {
		t.Errorf("got %q, want the API's failure as the cause", got)
	}
}

func TestSentencesNameNoFlag(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	flag := regexp.MustCompile(`(^|\W)--[a-z]`)
	set := token.NewFileSet()
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(set, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING && flag.MatchString(lit.Value) {
				t.Errorf("%s: %s", set.Position(lit.Pos()), lit.Value)
			}
			return true
		})
	}
}
