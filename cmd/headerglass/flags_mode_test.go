package main

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/demoserver"
)

// copyableOrders has a queue with one message. It poses as RabbitMQ, since at other brokers the default may be to hold.
func copyableOrders(t *testing.T) *demoserver.Server {
	t.Helper()
	broker, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{Product: "RabbitMQ", Version: "4.0.0", AnyArgument: true})
	noError(t, err)
	t.Cleanup(func() { noError(t, broker.Close()) })

	broker.Declare("orders")
	broker.DeclareExchange("shop", "topic")
	broker.Bind("orders", "shop", "order.*")
	noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{}))
	return broker
}

func TestOnlyTheDefaultModeAdapts(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	const table = "[[source]]\nqueue = 'orders'\n"

	for name, c := range map[string]struct {
		flags, config string
		env           environment
		adaptive      bool
		holdsAlone    bool
	}{
		"default":            {flags: "--queue orders", adaptive: true},
		"empty variable":     {flags: "--queue orders", env: environment{"HEADERGLASS_MODE="}, adaptive: true},
		"default in a table": {config: table, adaptive: true},
		"flag":               {flags: "--queue orders --mode peek"},
		"variable":           {flags: "--queue orders", env: environment{"HEADERGLASS_MODE=peek"}},
		"top of the file":    {flags: "--queue orders", config: "mode = 'peek'"},
		"table":              {config: table + "mode = 'peek'"},
		"top above a table":  {config: "mode = 'peek'\n" + table},
		"flag and table":     {flags: "--mode peek", config: table},

		"--hold":             {flags: "--queue orders --hold 15m", adaptive: true, holdsAlone: true},
		"hold as a variable": {flags: "--queue orders", env: environment{"HEADERGLASS_HOLD=15m"}, adaptive: true, holdsAlone: true},
		"hold in a table":    {config: table + "hold = '15m'", adaptive: true, holdsAlone: true},
		"hold above a table": {config: "hold = '15m'\n" + table, adaptive: true, holdsAlone: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			broker := copyableOrders(t)
			management := httptest.NewServer(broker.Management())
			defer management.Close()

			args := append(strings.Fields(c.flags), "--amqp", broker.URL(), "--management", management.URL)
			if c.config != "" {
				args = append(args, "--config", writeConfig(t, c.config))
			}

			site, end := startPickingWith(t, c.env, args...)
			defer end()

			holds := !c.adaptive || c.holdsAlone
			got := sourcesWhen(t, site, "it has read, and holds only if told to", func(s checkedSource) bool { return s.Stored == 1 && (s.Held == 1) == holds })
			if got.Adaptive != c.adaptive || got.Mode != "peek" {
				t.Errorf("got %+v, want a peek with adaptive %t", got, c.adaptive)
			}
		})
	}
}

func TestModeMistakesAreExplained(t *testing.T) {
	t.Parallel()
	broker := ordersBroker(t, 0)

	for command, want := range map[string]string{
		"serve --queue orders --mode copy":           "needs the management API",
		"serve --stream events --mode copy":          "needs no copy",
		"query --queue orders --mode copy":           "needs --follow",
		"query --queue orders --mode copy --follow":  "needs the management API",
		"query --queue orders --mode drain --follow": "use peek or copy",
	} {
		code, _, said := runCLI(t, "", append(strings.Fields(command), "--amqp", broker.URL(), "--management", "off")...)
		if code != exitUsage || !strings.Contains(said, want) {
			t.Errorf("%s: exit code %d and %q, want %d and %q", command, code, said, exitUsage, want)
		}
	}
}

func TestQuery_FollowIgnoresDrainInTheEnvironment(t *testing.T) {
	t.Parallel()
	broker := ordersBroker(t, 3)

	code, _, said := runCLIWith(t, environment{"HEADERGLASS_MODE=drain"}, "",
		"query", "--amqp", broker.URL(), "--management", "off", "--queue", "orders", "--follow", "--limit", "3")

	left, _ := broker.Queue("orders")
	if code != exitOK || left.Ready+left.Unsettled != 3 {
		t.Errorf("exit code %d, and the queue has %+v, want 0 and 3 messages: %s", code, left, said)
	}
}
