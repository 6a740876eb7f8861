package main

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker"
)

func TestURLFormBecomesFlags(t *testing.T) {
	t.Parallel()
	parser, err := newParser(&cli{}, nil)
	noError(t, err)

	for typed, want := range map[string]string{ // #nosec G101 -- made-up passwords
		"amqp://h q":                            "--amqp amqp://h --queue q",
		"--pick amqp://h query":                 "--pick --amqp amqp://h --queue query",
		"query amqps://h q -q=a=1":              "query --amqp amqps://h --queue q --q=a=1",
		"redrive --all amqp://h --limit 1 q":    "redrive --all --amqp amqp://h --queue q --limit 1",
		"move --to b amqp://h a":                "move --to b --amqp amqp://h --queue a",
		"delete -- amqp://h --yes":              "delete --amqp amqp://h --queue=--yes --",
		"export amqp://h --out - q":             "export --amqp amqp://h --queue q --out -",
		"restore amqp://h last":                 "restore --amqp amqp://h last",
		"publish a.zip amqp://h":                "publish a.zip --amqp amqp://h",
		"redrive amqp://h --queue a -q b stray": "redrive --amqp amqp://h --queue a -q b stray",
		"amqp://h --amqp-password two words":    "--amqp amqp://h --amqp-password two words",
		"query --filter amqp://h a.zip":         "query --filter amqp://h a.zip",
		"query --ampq amqp://h":                 "query --ampq amqp://h",
		"qeury amqp://h q":                      "qeury amqp://h q",
	} {
		args, _ := splitCommandLine(parser.Model, strings.Fields(typed)).expandURL()
		if got := strings.Join(args, " "); got != want {
			t.Errorf("%s: got %s, want %s", typed, got, want)
		}
	}
}

func TestManagementURLGetsTheCommandThatWasMeant(t *testing.T) {
	t.Parallel()
	const page = "http://h:15672/#/queues/%2F/orders"
	const meant = "'amqp://USER:PASSWORD@h:5672/%2F'" // #nosec G101 -- placeholders

	for _, tc := range [][2]string{
		{page, meant + " orders"},
		{"h:15672/#/queues/%2F/orders", meant + " orders"},
		{"amqp://h:15672/#/queues/%2F/orders", meant + " orders"},
		{"query " + page + " --count -q a>1", "query " + meant + " orders --count -q 'a>1'"},
		{"export --amqp=" + page, "export --amqp " + meant + " --queue orders"},
		{"delete " + page + " other", "delete " + meant + " other"},
		{"query " + page + "*", "query " + meant + ` 'orders\*'`},
		{page + " --amqp-password zq zq", meant + " orders --amqp-password SECRET"},
		{"http://h:15672/#/exchanges/%2F/events", meant + " --exchange events"},
		{"https://h/mq/#/queues/a%2Fb/my%20queue", "'amqps://USER:PASSWORD@h:5671/a%2Fb' 'my queue'"},
		{"http://[::1]:15673/api/queues/v/q", "'amqp://USER:PASSWORD@[::1]:5673/v' q"},
		{"http://al:zq@h:15672", "'amqp://al:PASSWORD@h:5672'"},
		{"http://al:1/zq#/zq@zq%@h:15672/#/queues/v/a@b", "'amqp://al:PASSWORD@h:5672/v' 'a@b'"},
		{"http://h:15672/#/login/al/zq@zq", "'amqp://USER:PASSWORD@h:5672'"},
	} {
		code, out, errs := runCLI(t, "", strings.Fields(tc[0])...)
		if code != exitUsage || !strings.Contains(errs, "\n  headerglass "+tc[1]+"\nFor help") || strings.Contains(out+errs, "zq") {
			t.Errorf("%s: exit code %d: %s%swant %s", tc[0], code, out, errs, tc[1])
		}
	}
}

func TestManagementPortIsRecognized(t *testing.T) {
	t.Parallel()
	parser, err := newParser(&cli{}, nil)
	noError(t, err)
	meant := regexp.MustCompile(`\n  headerglass query 'amqp://al:PASSWORD@127.0.0.1:\d+/v' orders$`)

	for realm, want := range map[string]bool{"RabbitMQ Management": true, "another server": false} {
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "" {
				t.Error("the probe has sent the login")
			}
			w.Header().Set("WWW-Authenticate", `Basic realm="`+realm+`"`)
			w.WriteHeader(http.StatusUnauthorized)
		}))
		t.Cleanup(api.Close)

		flags := connectionFlags{Amqp: secret{value: "amqp://al:hunter2@" + api.Listener.Addr().String() + "/v"}}
		line := splitCommandLine(parser.Model, []string{"query", flags.Amqp.value, "orders"})
		err := flags.runConnected(t.Context(), line, func() error { return &broker.Error{Kind: broker.KindProtocol} })
		if errors.Is(err, errManagementPort) != want || meant.MatchString(err.Error()) != want {
			t.Errorf("%s: %v", realm, err)
		}
	}
}

func TestURLFormReadsOrSuggestsAQueue(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		line string
		code int
		want string
	}{
		{"query URL orders.dlq --count", exitOK, "1\n"},
		{"query URL orders.dlq --count -q a=1", exitOK, "0\n"},
		{"query URL orders.dlq --count --filter a=1", exitOK, "0\n"},
		{"export URL orders.dlq --out -", exitOK, "1 message"},
		{"delete URL orders.dlq --all --dry-run", exitOK, "1 message"},
		{"query URL", exitUsage, `  "orders.dlq"`},
		{"redrive URL", exitUsage, `  "orders.dlq"`},
		{"query URL Order.dlq", exitFailed, `did you mean "orders.dlq"?`},
		{"redrive URL orders.dql --all", exitFailed, `did you mean "orders.dlq"?`},
		{"move URL orders.dlq --all --to odrers --yes", exitFailed, `did you mean "orders"?`},
		{"URL dlq --exit-on-error --listen 127.0.0.1:0", exitFailed, `did you mean "orders.dlq"?`},
		{"query URL invoices", exitFailed, "(404)\n"},
	} {
		t.Run(tc.line, func(t *testing.T) {
			t.Parallel()
			address, management := brokerWithOneDeadLetter(t)
			env := environment{"HEADERGLASS_MANAGEMENT=" + management, "HEADERGLASS_JOURNAL=" + t.TempDir()}

			code, out, errs := runCLIWith(t, env, "", strings.Fields(strings.Replace(tc.line, "URL", address, 1))...)
			if code != tc.code || !strings.Contains(out+errs, tc.want) {
				t.Errorf("exit code %d: %s%swant %d: %s", code, out, errs, tc.code, tc.want)
			}
		})
	}
}

func TestRefusedLoginIsPrintedFirst(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	address, _ := brokerWithOneDeadLetter(t)

	for wrong, want := range map[string]string{
		strings.Replace(address, "hunter2", "hunter3", 1): "password",
		address + "/nowhere":                              `vhost "nowhere"`,
	} {
		for _, line := range []string{"URL", "URL orders", "URL --management off", "--amqp URL --pick", "query URL --dead-letters"} {
			first := firstErrorLine(t, strings.Fields(strings.Replace(line, "URL", wrong, 1)))
			if !strings.HasPrefix(first, "headerglass: ") || !strings.Contains(first, want) || strings.Contains(first, "hunter") {
				t.Errorf("%s: got %q, want %s", line, first, want)
			}
		}
	}
}

// firstErrorLine runs a command until it writes to standard error.
func firstErrorLine(t *testing.T, args []string) (line string) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	errs := &lineWriter{lines: make(chan string, 100)}
	done := make(chan int)
	go func() {
		done <- run(ctx, args, stdio{nil, io.Discard, errs, testEnv("HEADERGLASS_LISTEN=127.0.0.1:0")})
	}()

	select {
	case line = <-errs.lines:
	case <-time.After(hangTimeout):
	}
	stop()
	<-done
	return line
}

func TestURLWorksAsItWasPasted(t *testing.T) {
	t.Parallel()
	for _, form := range []string{`"URL"`, " URL\r\n", "pyURL//"} {
		address, api := brokerWithOneDeadLetter(t)
		address = strings.Replace(form, "URL", address, 1)
		env := environment{"HEADERGLASS_AMQP=" + address, "HEADERGLASS_MANAGEMENT='" + api + "'\n"}

		for _, before := range []string{address, "--queue"} {
			code, out, errs := runCLIWith(t, env, "", "query", before, "orders.dlq", "--count")
			if code != exitOK || out != "1\n" {
				t.Errorf("%q: exit code %d: %s%swant 1", before, code, out, errs)
			}
		}
	}
}

func TestDotNetAddressGetsTheURLThatWasMeant(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"rabbitmq://al:zq@h/v", "rabbit://al:zq@h/v", "host=h;virtualHost=v;username=al;password=zq"} {
		for _, line := range []string{"URL", "URL q", "query URL q", "query --amqp URL --queue q"} {
			code, _, errs := runCLI(t, "", strings.Fields(strings.Replace(line, "URL", address, 1))...)
			if code != exitUsage || !strings.Contains(errs, "Try: amqp://al:PASSWORD@h/v\nFor help") || strings.Contains(errs, "zq") {
				t.Errorf("%s with %s: exit code %d: %s", line, address, code, errs)
			}
		}

		if _, _, errs := runCLI(t, "", "version", address); strings.Contains(errs, "zq") {
			t.Errorf("a stray argument shows the password: %s", errs)
		}
	}
}

func TestPasswordThatIsAWordLeavesOurSentenceWhole(t *testing.T) {
	t.Parallel()
	const want = `the broker refused the login of user "al": wrong user name or password`
	address, _ := brokerWithOneDeadLetter(t)

	for _, word := range []string{"wrong", "password", "user", "name", "broker", "login", "refused"} {
		_, _, errs := runCLI(t, "", "query", strings.Replace(address, "hunter2", word, 1), "q", "--management", "off")
		if !strings.Contains(errs, want) {
			t.Errorf("%s: got %swant %s", word, errs, want)
		}
	}
}
