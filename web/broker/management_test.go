package broker

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

func TestManagementFacts(t *testing.T) {
	var answer string
	var status int
	var got *http.Request
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "policies") { // those are asked for at the same time
			got = r
		}
		w.WriteHeader(status)
		_, _ = w.Write([]byte(answer))
	}))
	defer s.Close()
	u, _ := url.Parse(s.URL)
	u.User = url.UserPassword("monitor", "s3cret")
	c, err := New(Config{
		URL: "amqp://amqp-user:amqp-pass@127.0.0.1/", Queue: "a/b", ManagementURL: u.String() + "/prefix/",
		Archive: archive.New(archive.Config{}),
	})
	if err != nil {
		t.Fatal(err)
	}
	rabbit3, rabbit4 := source.Broker{Product: "RabbitMQ", Version: "3.10.8"}, source.Broker{Product: "RabbitMQ", Version: "4.0.5"}
	const noPolicy = `"effective_policy_definition":[]`
	for _, tc := range []struct {
		status int
		broker source.Broker
		answer string
		want   preflight.Queue
		words  string
	}{
		{200, rabbit4, `{"type":"classic","auto_delete":true,"arguments":{},"effective_policy_definition":{}}`,
			preflight.Queue{Type: "classic", DeliveryLimit: preflight.NoLimit, AutoDelete: yes, Delays: no, DelayedRetry: no, Federated: no}, ""},
		{200, rabbit3, `{"type":"quorum","arguments":[],` + noPolicy + `}`,
			preflight.Queue{Type: "quorum", DeliveryLimit: preflight.NoLimit, Delays: no, DelayedRetry: no, Federated: no}, ""},
		{200, rabbit4, `{"type":"quorum","arguments":[],` + noPolicy + `}`,
			preflight.Queue{Type: "quorum", DeliveryLimit: 20, Delays: no, DelayedRetry: no, Federated: no}, ""},
		{200, rabbit4, `{"type":"quorum","policy":"p","arguments":{"x-delivery-limit":9},` +
			`"effective_policy_definition":{"delivery-limit":20}}`,
			preflight.Queue{Type: "quorum", Policy: "p", DeliveryLimit: 9, Delays: no, DelayedRetry: no, Federated: no}, ""},
		{200, rabbit3, `{"type":"quorum","arguments":{"x-delivery-limit":"many"},` + noPolicy + `}`,
			preflight.Queue{Type: "quorum", DeliveryLimit: preflight.NoLimit, Delays: no, DelayedRetry: no, Federated: no}, ""},
		{200, rabbit4, `{"type":"quorum","arguments":{"x-delivery-limit":-1,"x-single-active-consumer":true},` + noPolicy + `}`,
			preflight.Queue{Type: "quorum", DeliveryLimit: preflight.NoLimit, SingleActive: true, Delays: no, DelayedRetry: no, Federated: no}, ""},
		// Without the policy field a lower limit may apply, whatever the argument says.
		{200, rabbit4, `{"type":"quorum","arguments":{"x-delivery-limit":50}}`,
			preflight.Queue{Type: "quorum", DeliveryLimit: preflight.UnknownLimit}, ""},
		{200, rabbit4, `<html>`, preflight.Queue{}, "did not answer with JSON"},
		{401, rabbit4, `{}`, preflight.Queue{}, `refused user "monitor"`},
		{404, rabbit4, `{"error":"Object Not Found","reason":"Not Found"}`, preflight.Queue{}, `does not know queue "a/b" in vhost "/"`},
		{404, rabbit4, `{}`, preflight.Queue{}, "a proxy or another server answers"},
		{500, rabbit4, `{}`, preflight.Queue{}, "answered 500"},
	} {
		status, answer = tc.status, tc.answer
		facts, failure := c.ask(t.Context()).QueueFacts(tc.broker), c.Status().Management
		if tc.words == "" && (failure != "" || facts != tc.want) {
			t.Errorf("%s: %+v, %v", tc.answer, facts, failure)
		}
		if !strings.Contains(failure, tc.words) || strings.Contains(failure, "s3cret") {
			t.Errorf("%s: %v", tc.answer, failure)
		}
	}
	if user, pass, _ := got.BasicAuth(); user != "monitor" || pass != "s3cret" ||
		got.URL.EscapedPath() != "/prefix/api/queues/%2F/a%2Fb" {
		t.Errorf("asked %s as %s", got.URL.EscapedPath(), user)
	}
	s.Close()
	c.ask(t.Context())
	if failure := c.Status().Management; strings.Contains(failure, "s3cret") || !strings.Contains(failure, "cannot be reached") {
		t.Error(failure)
	}
}
