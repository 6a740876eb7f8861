package broker

import (
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// TestNewNeverQuotesThePassword: whatever is wrong with the configuration, the password stays out
// of the words.
func TestNewNeverQuotesThePassword(t *testing.T) {
	const word = "tops3cret"
	a := archive.New(archive.Config{})
	for _, cfg := range []Config{
		{URL: "http://u:" + word + "@h/"},
		{URL: "amqp://u:" + word + "/x@h/"},
		{URL: "amqp://u:1/" + word + "@h/"},
		{URL: "amqp://u:1?" + word + "@h/v"},
		{URL: "amqp://u:1#" + word + "@h/v"},
		{URL: "amqp://u:p@h/v#" + word},
		{URL: "amqp://u:p@h/v,amqp://u:" + word + "@h2/v"},
		{URL: "amqp://u:p@h,amqp://u:" + word + "@h2/v"},
		{URL: "amqp://u:p@h:1,amqp://u:" + word + "@h2/v"},
		{URL: "amqp://u:p@h:1,h2:2/" + word},
		{URL: "amqp://u:p@h:1,h2:" + word + "/v", Queue: "q"},
		{URL: "amqp://u:p@h:1," + word + ":x/v", Queue: "q"},
		{URL: "amqp://u:" + word + "@h:1,,h2/v", Queue: "q"},
		{URL: "amqp://u," + word + "/x@h/v", Queue: "q"},
		{URL: "amqp://u:p@h/v;amqp://u:" + word + "@h2"},
		{URL: "amqp://u:p@h/v amqp://u:" + word + "@h2"},
		{URL: "amqp://u:" + word + "@h/caf%e9"},
		{URL: "amqp://u\xe9:" + word + "@h/"},
		{URL: "amqp://u:" + word + "%zz@h/"},
		{URL: "amqp://u:" + word + "@h:port/"},
		{URL: "amqp://u:" + word + " @h/"},
		{URL: "amqp://u:" + word + "@h/?heartbeat=x"},
		{URL: "amqp://u:" + word + "@h/?auth_mechanism=magic"},
		{URL: "amqp://u:" + word + "@h/", CAFile: "/nothing"},
		{URL: "amqps://u:" + word + "@h/", CAFile: "/nothing"},
		{URL: "amqps://u:" + word + "@h/", CertFile: "/nothing", KeyFile: "/nothing"},
		{URL: "amqps://u:" + word + "@h/", CertFile: "/nothing"},
		{URL: "amqp://u:" + word + "@h/"},
		{URL: "amqp://u:" + word + "@h/", Queue: "q", Window: 65536},
		{URL: "amqp://u:" + word + "@h/", Queue: "q", Window: -1},
		{URL: "amqp://u:" + word + "@h/", Queue: "q", Mode: source.Drain},
		{URL: "amqp://u:" + word + "@h/", Queue: "q", Mode: source.Stream, Offset: "yesterday"},
		{URL: "amqp://u:" + word + "@h/", Mode: source.Copy},
		{URL: "amqp://u:" + word + "@h/", Queue: "q", ManagementURL: "ftp://u:" + word + "@h"},
		{URL: "amqp://u:" + word + "@h/", Queue: "q", ManagementURL: "http://u:" + word + "%zz@h"},
		{URL: "amqp://u:" + word + "@h/", Queue: strings.Repeat("q", 256)},
	} {
		cfg.Archive = a
		_, err := New(cfg)
		if err == nil {
			t.Errorf("accepted: %+v", cfg)
			continue
		}
		if strings.Contains(err.Error(), word) {
			t.Errorf("the password is in %q", err)
		}
	}
	c, err := New(Config{URL: "amqp://u:" + word + "@h/", Queue: "q", Archive: a})
	if err != nil {
		t.Fatal(err)
	}
	for _, verb := range []string{"%v", "%+v", "%#v", "%s"} {
		if text := fmt.Sprintf(verb, c.dialer); strings.Contains(text, word) {
			t.Errorf("%s prints the password", verb)
		}
	}
	if st := fmt.Sprintf("%+v", c.Status()); strings.Contains(st, word) || !strings.Contains(st, "amqp://u@h:5672") {
		t.Errorf("status: %s", st)
	}
}
