package failure

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
)

// printedStacks returns what the real runtimes have printed, by "runtime/name".
func printedStacks(t testing.TB) map[string]string {
	stacks := map[string]string{}
	for _, language := range []string{"java", "dotnet", "python", "php", "ruby", "javascript"} {
		printed, err := fs.ReadFile(os.DirFS("testdata/stacks"), language+".txt")
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range strings.Split(string(printed), "=== ")[1:] {
			name, stack, _ := strings.Cut(part, "\n")
			stacks[language+"/"+name] = stack
		}
	}
	return stacks
}

func (m message) cause(t testing.TB) *Cause {
	t.Helper()
	r := m.reader(t)
	if f, _ := r.Failure(); f == nil {
		t.Fatalf("%v records no failure", m)
	}
	return r.Cause()
}

func causeOfStack(t testing.TB, stack string) *Cause {
	t.Helper()
	return message{headers: []string{"x-exception-message", "", "x-exception-stacktrace", stack}}.cause(t)
}

func (c *Cause) describe() string { return fmt.Sprintf("%s|%s|%s", c.Type, c.Site, c.Masked) }

func TestCause_OfRealStacks(t *testing.T) {
	want := map[string]string{
		"java/plain":         `java.util.NoSuchElementException|com.acme.shop.Stacks$Orders.find|No value present`,
		"java/wrapped":       `java.lang.IllegalArgumentException|com.acme.shop.Stacks$Currency.valueOf|No enum constant #`,
		"java/async":         `java.lang.NumberFormatException|com.acme.shop.Stacks$Orders.price|For input string: "#"`,
		"java/suppressed":    `java.sql.SQLException|com.acme.shop.Stacks$Orders.save|duplicate key value violates unique constraint "orders_pkey"`,
		"dotnet/plain":       `System.InvalidOperationException|Acme.Shop.Orders.Find|Sequence contains no elements`,
		"dotnet/wrapped":     `System.Net.Sockets.SocketException|Acme.Shop.Orders.Connect|Connection refused`,
		"dotnet/async":       `System.FormatException|Acme.Shop.Orders.Price|The input string '#' was not in a correct format.`,
		"dotnet/code":        `System.ComponentModel.Win32Exception|Acme.Shop.Orders.Open|No such file or directory`,
		"python/plain":       `KeyError|shop/stacks.py:find|'customer'`,
		"python/wrapped":     `json.decoder.JSONDecodeError|shop/stacks.py:parse|Expecting value: line # column # (char #)`,
		"python/context":     `KeyError|shop/stacks.py:find|'customer'`,
		"php/plain":          `OutOfBoundsException|App\Shop\Orders->find|Order # not found`,
		"php/wrapped":        `JsonException|App\Shop\Orders->parse|Syntax error`,
		"php/closure":        `DivisionByZeroError|shop/stacks.php|Division by zero`,
		"ruby/plain":         `KeyError|shop/stacks.rb:find|key not found: :customer`,
		"ruby/wrapped":       `URI::InvalidURIError|shop/stacks.rb:parse|bad URI(is not URI?): "#"`,
		"ruby/block":         `ZeroDivisionError|shop/stacks.rb:price|divided by #`,
		"javascript/plain":   `TypeError|shop/stacks.js:Orders.find|Cannot read properties of undefined (reading 'name')`,
		"javascript/wrapped": `TypeError|shop/stacks.js:Orders.parse|Invalid URL`,
		"javascript/async":   `RangeError|shop/stacks.js:Orders.price|The value of "#" is out of range. It must be >= # && <= #. Received #`,
	}
	stacks := printedStacks(t)
	if len(stacks) != len(want) {
		t.Errorf("%d stacks, want %d", len(stacks), len(want))
	}
	for name, stack := range stacks {
		if got := causeOfStack(t, stack).describe(); got != want[name] {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, want[name])
		}
	}
}

func TestCause_SurvivesARelease(t *testing.T) {
	numbered := regexp.MustCompile(`(\.(?:java|rb|js|php):|:line |, line |\.php\(|lambda\$\w+\$|b__\d_)(\d+)`)
	for name, stack := range printedStacks(t) {
		later := strings.ReplaceAll(numbered.ReplaceAllString(stack, "${1}9${2}"), "/srv/shop", "/opt/releases/20270105/shop")
		variants := []string{later}
		if strings.HasPrefix(name, "java/") || strings.HasPrefix(name, "dotnet/") { // these end lines as their platform does
			variants = append(variants, strings.ReplaceAll(stack, "\n", "\r\n"))
		}
		for _, changed := range variants {
			if before, after := causeOfStack(t, stack), causeOfStack(t, changed); changed == stack || string(before.ID) != string(after.ID) {
				t.Errorf("%s: %s became %s", name, before.describe(), after.describe())
			}
		}
	}
}

// A framework cuts a stack to fit a frame, at a place that depends on the lengths of the values in it.
func TestCause_OfCutStacks(t *testing.T) {
	for name, stack := range printedStacks(t) {
		for n := strings.Index(stack, "\n"); n < len(stack); n += testtier.Pick(11, 1) {
			c := causeOfStack(t, stack[:n])
			// Python's last line may be a bare type, so a type that is cut looks whole.
			kind, python := string(c.Type), strings.HasPrefix(name, "python/")
			if !strings.Contains(stack, kind) || (!python && !regexp.MustCompile(regexp.QuoteMeta(kind)+`[: )]`).MatchString(stack)) {
				t.Fatalf("%s, cut after %d bytes, has the type %q", name, n, kind)
			}
		}
	}
	for _, name := range []string{"java/wrapped", "java/async", "dotnet/wrapped", "dotnet/async", "javascript/wrapped", "php/wrapped"} {
		stack := printedStacks(t)[name]
		whole := causeOfStack(t, stack)
		for n := len(stack) - 12; n < len(stack); n++ {
			if c := causeOfStack(t, stack[:n]); string(c.ID) != string(whole.ID) {
				t.Errorf("%s without its last %d bytes is %s, want %s", name, len(stack)-n, c.describe(), whole.describe())
			}
		}
	}
}

func TestCause_ID(t *testing.T) {
	stack := printedStacks(t)["java/plain"]
	id := func(m message) string { return string(m.cause(t).ID) }
	thrown := func(stack, queue string) string {
		return id(message{headers: []string{"x-exception-message", "x", "x-exception-stacktrace", stack}, deaths: []death{{"rejected", queue, 1}}})
	}
	if a, b := thrown(stack, "orders"), thrown(stack, "billing"); a != b || !regexp.MustCompile(`^c[0-9a-z]{10}$`).MatchString(a) {
		t.Errorf("one exception in two queues has the ids %s and %s", a, b)
	}
	rejected := func(reason, queue string, headers ...string) string {
		return id(message{headers: headers, deaths: []death{{reason, queue, 1}}})
	}
	seen := map[string]bool{}
	for i, id := range []string{
		thrown(stack, "orders"), thrown(strings.Replace(stack, "Orders.find", "Orders.load", 1), "orders"),
		rejected("rejected", "orders"), rejected("rejected", "billing"), rejected("expired", "orders"),
		rejected("rejected", "orders", "task", "shop.charge", "id", "1", "lang", "py"), rejected("rejected", "orders", "task", "shop.ship", "id", "2", "lang", "py"),
	} {
		if seen[id] {
			t.Errorf("defect %d has the id of an earlier one", i)
		}
		seen[id] = true
	}
}

func TestMask(t *testing.T) {
	mask := func(text string) string {
		masked, _ := appendMasked(nil, []byte(text), maxTemplate)
		return string(masked)
	}
	for _, same := range [][2]string{
		{"cannot mail ann@example.org", "cannot mail b.c+d@mail.example.com"},
		{"GET https://api.example.org/users/ann?x=y failed", "GET http://other.example.com/ failed"},
		{"no such file /var/data/a.csv", "no such file /tmp/reports/b.txt"},
		{"cannot resolve db-one.internal.example.org", "cannot resolve cache.example.com"},
		{`unknown currency "XAU"`, `unknown currency "gold bars"`},
		{`bad payload {"a":[1,{"b":"}"}]}`, `bad payload {"name":"x"}`},
		{"rejected: tenant=acme", "rejected: tenant=globex"},
		{"expired on 2026-12-01T09:00:00Z", "expired on 2027-01-15T23:59:59.123+01:00"},
		{"expired on Mon Dec 1 09:00:00 UTC 2026", "expired on Fri Jan 15 23:59:59 UTC 2027"},
		{"order 4711 not found", "order ORD-9 not found"},
		{"no saga deadbeef-face-4bba-9eed-decafbadcafe", "no saga 0b9d6c2e-7a51-4f0e-9c1d-3e8f5a6b7c90"},
		{`currency "XAU" is not allowed`, `currency "gold" is not allowed`},
		{`Cannot read field "id" because "<local4>" is null`, `Cannot read field "id" because "<local5>" is null`},
		{"404", "4711"}, // the key of a KeyError
		{"waited 429 ms", "waited 500 ms"},
	} {
		if a, b := mask(same[0]), mask(same[1]); a != b {
			t.Errorf("%q becomes %q, but %q becomes %q", same[0], a, same[1], b)
		}
	}
	for _, different := range [][2]string{
		{"HTTP 429 from the gateway", "HTTP 500 from the gateway"},
		{"Request failed with status code 429", "Request failed with status code 503"},
		{`violates unique constraint "orders_pkey"`, `violates unique constraint "users_email_key"`},
		{"unexpected </order>", "unexpected </item>"},
		{"Read timed out", "Connect timed out"},
	} {
		if a := mask(different[0]); a == mask(different[1]) {
			t.Errorf("%q and %q both become %q", different[0], different[1], a)
		}
	}
}

func TestSneakers(t *testing.T) {
	const info = `{"error":"exception","num_attempts":6,"failed_at":"2026-12-01T10:00:00Z","error_class":"KeyError",` +
		`"error_message":"key not found: :id","backtrace":["/app/workers/billing.rb:9:in 'Billing#work'"]}`
	for _, header := range []string{info, "[" + info + `,{"num_attempts":1}]`} {
		m := message{headers: []string{"retry_info", header}, exchange: "billing-error"}
		m.expect(t, "sneakers|exception|billing|||KeyError|key not found: :id|10:00:00|6")
		if site := string(m.cause(t).Site); site != "workers/billing.rb:work" {
			t.Errorf("the site is %q", site)
		}
	}
	message{headers: []string{"retry_info", "something else"}}.expect(t, "none")
}

func TestWatermill(t *testing.T) {
	m := message{headers: []string{"reason_poisoned", "order 7 is gone", "topic_poisoned", "orders", "handler_poisoned", "bill"}}
	m.expect(t, "watermill|exception|orders||||order 7 is gone||0")
	if got := m.cause(t).describe(); got != "|bill|order # is gone" {
		t.Errorf("the cause is %s", got)
	}
}

func TestRascal(t *testing.T) {
	rascal := func(failed bool) message {
		return message{table: encode.Table(func(e *encode.Encoder) {
			e.Nested("rascal", func(e *encode.Encoder) {
				e.Str("originalQueue", "orders")
				e.Nested("recovery", func(e *encode.Encoder) { e.Nested("orders", func(e *encode.Encoder) { e.Int64("republished", 3) }) })
				if failed {
					e.Nested("error", func(e *encode.Encoder) {
						e.Str("message", "connection refused")
						e.Str("code", "ECONNREFUSED")
					})
				}
			})
		})}
	}
	rascal(true).expect(t, "rascal|exception|orders|||ECONNREFUSED|connection refused||3")
	rascal(false).expect(t, "none")
}

// BenchmarkCause_Depth shows that time is linear: the throughput is the same for every depth.
func BenchmarkCause_Depth(b *testing.B) {
	for name, stack := range printedStacks(b) {
		if !strings.HasSuffix(name, "/wrapped") {
			continue
		}
		for _, depth := range []int{1, 30, 900} {
			b.Run(fmt.Sprint(name, "/", depth), func(b *testing.B) {
				deep := []byte(strings.Repeat(stack, depth))
				b.SetBytes(int64(len(deep)))
				for b.Loop() {
					new(trace).read(deep)
				}
			})
		}
	}
}
