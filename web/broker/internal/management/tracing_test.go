package management

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

func TestTracingIsSwitchedOnlyWhereThatIsSafe(t *testing.T) {
	const (
		start   = `[{"name":"v","tracing":false,`
		oneNode = start + `"metadata":{},"cluster_state":{"a":"running"}}]`
	)

	for name, c := range map[string]struct {
		vhosts    string
		putStatus int // 0: no PUT may be sent
		wantError string
		wantOwned bool
	}{
		"one node":            {oneNode, http.StatusNoContent, "", true},
		"a refusal":           {oneNode, http.StatusUnauthorized, "refused", false},
		"a lost response":     {oneNode, http.StatusGatewayTimeout, "504", true},
		"a cluster":           {start + `"metadata":{},"cluster_state":{"a":"running","b":"stopped"}}]`, 0, "cluster", false},
		"unknown settings":    {start + `"cluster_state":{"a":"running"}}]`, 0, "would reset", false},
		"no virtual host":     {`[]`, 0, "deleted", false},
		"an unreadable reply": {`<html>`, 0, "JSON", false},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch {
				case r.Method == http.MethodGet:
					_, _ = io.WriteString(w, c.vhosts)
				case c.putStatus == 0:
					t.Errorf("got %s %s, want only reads", r.Method, r.URL)
				default:
					w.WriteHeader(c.putStatus)
				}
			}))
			defer server.Close()

			api := apiAt(t, server)
			err := api.StartTracing(t.Context(), source.Status{Product: source.RabbitMQ, Version: "4.2.5"}.Broker())
			if (err == nil) != (c.wantError == "") || (err != nil && !strings.Contains(err.Error(), c.wantError)) {
				t.Errorf("got the error %v, want %q", err, c.wantError)
			}
			if got := api.OwnsTracing(); got != c.wantOwned {
				t.Errorf("OwnsTracing is %t, want %t", got, c.wantOwned)
			}
		})
	}
}

func apiAt(t *testing.T, server *httptest.Server) *API {
	t.Helper()
	d, err := dial.New(dial.Config{URL: "amqp://broker.invalid/v", ManagementURL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	client, err := New(server.URL, d, server.Client())
	if err != nil {
		t.Fatal(err)
	}
	return NewAPI(client, nil)
}
