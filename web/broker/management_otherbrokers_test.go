package broker

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

// The answers in this file are model-written, from the source of LavinMQ 2.9 and 2.13.

func TestFactsOfOtherBrokersAreNotRabbitMQs(t *testing.T) {
	for _, c := range []struct {
		product, queue string
		want           source.Verdict
	}{
		{source.RabbitMQ, `{"type":"classic","auto_delete":false}`, source.Proceed},
		{source.LavinMQ, `null`, source.Warn},
		{source.LavinMQ, `{"auto_delete":false,"effective_policy_definition":{}}`, source.Proceed},
		{source.LavinMQ, `{"auto_delete":false,"effective_policy_definition":{"delivery-limit":20}}`, source.Refuse},
		{"Another", `{"type":"classic","auto_delete":false,"effective_policy_definition":{}}`, source.Warn},
	} {
		var m management.Facts
		must(t, json.Unmarshal([]byte(c.queue), &m.Queue))
		b := source.Broker{Product: c.product, Version: "4.0.0"}
		f := preflight.Facts{Mode: source.Peek, Name: "q", Queue: m.QueueFacts(b)}
		f.Queue.Complete(b)
		got := preflight.Decide(&f, nil, Remedies{}.forRisk)
		named := slices.ContainsFunc(got.Findings, func(f source.Finding) bool { return strings.Contains(f.Text, "delivery limit") })
		if got.Verdict != c.want || named != (c.want != source.Proceed) {
			t.Errorf("%s, %s: got %+v, want %s", c.product, c.queue, got, c.want)
		}
	}
}

func TestLavinMQsDelayedRetryNeedsConsent(t *testing.T) {
	const retries = `{"auto_delete":false,"effective_policy_definition":{},"arguments":{"x-delayed-retry-min":500}}`
	const onlyTuned = `{"auto_delete":false,"effective_policy_definition":{"delayed-retry-min":500}}`
	for _, c := range []struct {
		product, queue string
		accepted       []source.Risk
		refused        bool
	}{
		{source.LavinMQ, retries, nil, true},
		{source.LavinMQ, retries, []source.Risk{source.RiskDelayedRetry}, false},
		{source.LavinMQ, onlyTuned, nil, false},
		{source.RabbitMQ, retries, nil, false},
	} {
		var m management.Facts
		must(t, json.Unmarshal([]byte(c.queue), &m.Queue))
		b := source.Broker{Product: c.product, Version: "2.11.0"}
		f := preflight.Facts{Mode: source.Peek, Name: "q", Queue: m.QueueFacts(b), DelayNeedsConsent: true}
		f.Queue.Complete(b)

		got := preflight.Decide(&f, c.accepted, Remedies{}.forRisk)
		if (got.Verdict == source.Refuse) != c.refused || strings.Contains(got.Refusal, "delayed retry") != c.refused {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestAListThatLavinMQHasCutIsAnError(t *testing.T) {
	for _, c := range []struct {
		version string
		listed  int
		isCut   bool
	}{{"lavinmq_version", 10_000, true}, {"lavinmq_version", 9_999, false}, {"rabbitmq_version", 10_000, false}} {
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var answer any = make([]struct{}, c.listed)
			if r.URL.Path == "/api/overview" {
				answer = map[string]string{c.version: "2.11.0"}
			}
			_ = json.NewEncoder(w).Encode(answer)
		}))
		t.Cleanup(api.Close)
		d, err := newDialer(Config{URL: "amqp://127.0.0.1"})
		must(t, err)
		m, err := management.New(api.URL, d, api.Client())
		must(t, err)

		var bindings []struct{}
		err = m.Get(t.Context(), nil, &bindings, "the bindings", "bindings", "shop")
		if strings.Contains(fmt.Sprint(err), "only the first 10,000 bindings") != c.isCut || (err != nil) != c.isCut {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestTheOtherNameOfAnAlternateExchange(t *testing.T) {
	var m management.Facts
	must(t, json.Unmarshal([]byte(`{"type":"topic","arguments":{"x-alternate-exchange":"rest"}}`), &m.Exchange))
	for product, want := range map[string]bool{source.LavinMQ: true, "Another": true, source.RabbitMQ: false} {
		if got := m.ExchangeFacts("x", "", source.Broker{Product: product}).Alternate == yes; got != want {
			t.Errorf("%s: got %t, want %t", product, got, want)
		}
	}
}

func TestLavinMQsManagementAPIIsRecognized(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch _, _, loggedIn := r.BasicAuth(); {
		case r.URL.Path == "/login":
			_, _ = fmt.Fprint(w, "<html><head><title>Login | LavinMQ</title>")
		case !loggedIn:
			w.WriteHeader(http.StatusUnauthorized)
		default:
			_, _ = fmt.Fprint(w, `[{"client_properties":{"connection_name":"headerglass A"}}]`)
		}
	}))
	defer api.Close()
	if management.AsksForManagementLogin(t.Context(), api.Client(), api.URL) || !management.ShowsLavinMQLogin(t.Context(), api.Client(), api.URL) {
		t.Error("it is taken for RabbitMQ's, or not for LavinMQ's")
	}
	d, err := newDialer(Config{URL: "amqp://127.0.0.1"})
	must(t, err)
	m, err := management.New(api.URL, d, api.Client())
	must(t, err)
	must(t, management.ListsConnection(t.Context(), m, "headerglass A"))
	if err := management.ListsConnection(t.Context(), m, "headerglass B"); err == nil {
		t.Error("the API of another broker is accepted")
	}
}

func TestTokensNameTheAudience(t *testing.T) {
	const secret = "made-up-secret" // #nosec G101 -- made up
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		r.Body = http.MaxBytesReader(w, r.Body, 1<<10)
		description, refused := map[string]string{"": "No audience parameter was provided", "echo": "bad " + secret}[r.FormValue("audience")]
		if refused {
			w.WriteHeader(http.StatusForbidden)
			_, _ = fmt.Fprintf(w, `{"error":"access_denied","error_description":%q}`, description)
			return
		}
		_, _ = fmt.Fprint(w, `{"access_token":"t"}`)
	}))
	defer issuer.Close()
	for audience, want := range map[string]string{"rabbitmq": "t<nil>", "": "No audience parameter", "echo": "403 access_denied"} {
		tokens := &Tokens{URL: issuer.URL, ClientID: "c", Audience: audience, ClientSecret: func() (string, error) { return secret, nil }}
		token, _, err := tokens.get(t.Context())
		if got := token + fmt.Sprint(err); !strings.Contains(got, want) || strings.Contains(got, secret) {
			t.Errorf("audience %q: got %s, want %s", audience, got, want)
		}
	}
}
