package main

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestWithPublishCommand_ReachesTheSource(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ api, url, vhost, want string }{ // #nosec G101 -- a made-up password
		{"", "amqp://guest@localhost:5672/%2F", "/", ""},
		{"http://127.0.0.1:15672", "amqp://guest@127.0.0.1:5672/shop", "shop", "--vhost=shop "},
		{"http://localhost:15673", "amqp://guest@localhost:5673/a%20b", "a b", "--port=15673 --vhost='a b' "},
		{"", "amqp://al@a:5672,b:5672/%2F", "/", "--host=a --username=al --password=PASSWORD "},
		{"https://al:zq/zq@mq/rabbit/", "amqps://guest@a:5671/%2F", "/", "--host=mq --port=443 --ssl --path-prefix=/rabbit "},
	} {
		got := withPublishCommand(tc.api, "amq.default", "orders")(source.Status{URL: tc.url, VHost: tc.vhost}).PublishCommand
		if want := "rabbitmqadmin " + tc.want + "publish exchange=amq.default routing_key=orders "; !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s…", got, want)
		}
	}
}
