package dial

import (
	"strings"
	"testing"
)

func TestURLsAsPeopleSaveThem(t *testing.T) {
	for _, text := range []string{
		" amqp://u:p@h/ ", "amqp://u:p@h\r\n", `"amqp://u:p@h/"`, "\ufeff' amqp://u:p@h'\n", "“amqp://u:p@h”\u00a0",
		"pyamqp://u:p@h//", "librabbitmq://u:p@h:5672//", "AMQP://u:p@h//",
	} {
		const want = "amqp://u@h:5672/%2F"
		if d := newTestDialer(t, Config{URL: text}); d.String() != want || d.password != "p" {
			t.Errorf("%q: got %s with the password %q, want %s", text, d, d.password, want)
		}
	}
}

func TestOtherNotationsGetTheURLThatWasMeant(t *testing.T) {
	for _, tc := range [][2]string{
		{"rabbitmq://al:zq@h/shop/orders?durable=true", "amqp://al:PASSWORD@h/shop"},
		{"rabbit://al:zq@h:5672/shop", "amqp://al:PASSWORD@h:5672/shop"},
		{"rabbitmqs://h:1", "amqps://USER:PASSWORD@h:1/%2F"},
		{"rabbitmq://al:1/zq@zq#@h/%2F", "amqp://al:PASSWORD@h/%2F"},
		{"rabbitmq://h/v?password=zq@zq", "amqp://USER:PASSWORD@HOST/%2F"},
		{"rabbitmq://al:zq", "amqp://USER:PASSWORD@HOST/%2F"},
		{"amqp+ssl://al:zq@h/shop", "amqps://al:PASSWORD@h/shop"},
		{"PYAMQP+TLS://al:zq@h:1", "amqps://al:PASSWORD@h:1/%2F"},
		{"amqp+tcp://al:zq@h/shop", "amqp://al:PASSWORD@h/shop"},
		{"host=a,b:2;port=1;virtualHost=shop;username=al;password=zq", "amqp://al:PASSWORD@a:1,b:2/shop"},
		{`Host = h; User Name=al; Password="zq;host=zq"; UseTls=True;`, "amqps://al:PASSWORD@h/%2F"},
		{"host=h,password=zq,zq", "amqp://USER:PASSWORD@HOST/%2F"},
		{"host=h:5671;username=al password=zq", "amqps://USER:PASSWORD@h:5671/%2F"},
	} {
		_, err := New(Config{URL: tc[0]})
		if err == nil || !strings.HasSuffix(err.Error(), "Try: "+tc[1]) || strings.Contains(err.Error(), "zq") {
			t.Errorf("%s: got %v, want %s", tc[0], err, tc[1])
		}
	}
}

func TestSymfonyURLGetsTheQueueThatWasMeant(t *testing.T) {
	for _, tc := range [][2]string{
		{"amqp://al:zq@h/%2f/messages", "amqp://al:PASSWORD@h:5672/%2F messages"},
		{"amqps://al:zq@h/shop/my%20jobs?auto_setup=false", "amqps://al:PASSWORD@h:5671/shop 'my jobs'"},
		{"amqp://al:zq@h/shop/events?queues[billing][binding_keys][0]=a", "amqp://al:PASSWORD@h:5672/shop billing"},
		{"amqp://h/%2f/messages", "amqp://h:5672/%2F messages"},
		{"amqp://al:zq@h/shop%2Feu", ""},
		{"amqp://al:zq@h//", ""},
	} {
		refusal := newTestDialer(t, Config{URL: tc[0]}).offerSymfony(&Failure{Kind: KindVHost})
		if _, got, _ := strings.Cut(refusal.Msg, "Try: "); got != tc[1] {
			t.Errorf("%s: got %q, want %q", tc[0], got, tc[1])
		}
	}
}

func TestOfferedURLKeepsAllButThePassword(t *testing.T) {
	for _, tc := range [][3]string{
		{"amqp://al:zq@h", "shop", "amqp://al:PASSWORD@h/shop"},
		{"amqp://h:1", "eu/a b@c", "amqp://h:1/eu%2Fa%20b%40c"},
		{"pyamqp://al@h", "shop", "amqp://al@h/shop"},
		{"amqps://al:zq:zq@zq@[::1]:1,b:2?heartbeat=5&password=zq", "shop", "amqps://al:PASSWORD@[::1]:1,b:2/shop?heartbeat=5&password=PASSWORD"},
	} {
		got := newTestDialer(t, Config{URL: tc[0]}).OfferedURL(tc[1])
		if got != tc[2] || newTestDialer(t, Config{URL: got}).VHost() != tc[1] {
			t.Errorf("%s in %q: got %s, want %s", tc[0], tc[1], got, tc[2])
		}
	}
}
