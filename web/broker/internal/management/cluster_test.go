package management

import (
	"cmp"
	"errors"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

const (
	oneNode    = `[{"cluster_state": {"a": "running"}}]`
	twoNodes   = `[{"cluster_state": {"a": "running", "b": "running"}}]`
	withKhepri = `[{"name": "khepri_db", "state": "enabled"}]`
	withMnesia = `[{"name": "khepri_db", "state": "disabled"}, {"name": "quorum_queue", "state": "enabled"}]`
)

// fixedAPI has a body for the last part of each path that it answers.
type fixedAPI map[string]string

func (f fixedAPI) RoundTrip(r *http.Request) (*http.Response, error) {
	body := f[path.Base(r.URL.Path)]
	if body == "" {
		return nil, errors.New("no answer")
	}
	w := httptest.NewRecorder()
	_, _ = w.WriteString(body)
	return w.Result(), nil
}

func (f fixedAPI) client(t *testing.T) *Client {
	client := new(mockAPI).client(t, "v")
	client.HTTP.Transport = f
	return client
}

func TestClusterCache_KeepsDeadQueues(t *testing.T) {
	for _, tc := range []struct {
		product, version, vhosts, flags string
		want                            routing.Answer
	}{
		{version: "4.2.5", vhosts: twoNodes, flags: withKhepri, want: routing.Yes},
		{version: "4.3.6", vhosts: twoNodes, want: routing.Yes},
		{version: "4.2.5", vhosts: twoNodes, flags: withMnesia, want: routing.No},
		{version: "4.2.5", vhosts: twoNodes},
		{version: "4.3.6", vhosts: oneNode, flags: withKhepri, want: routing.No},
		{version: "4.3.6", vhosts: "[]"},
		{version: "4.3.6"},
		{version: "4.1.8", vhosts: twoNodes, flags: withKhepri, want: routing.No},
		{version: "4.3.0", vhosts: twoNodes, flags: withKhepri, product: source.LavinMQ, want: routing.No},
	} {
		api := fixedAPI{"vhosts": tc.vhosts, "feature-flags": tc.flags}.client(t)
		b := source.Broker{Product: cmp.Or(tc.product, source.RabbitMQ), Version: tc.version}
		if got := new(ClusterCache).KeepsDeadQueues(t.Context(), api, b); got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}

func TestClusterCache_KeepsWhatTheAPINoLongerTells(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var cache ClusterCache
		for i, step := range []struct {
			api  *Client
			want routing.Answer
		}{
			{nil, routing.Unknown},
			{fixedAPI{"vhosts": twoNodes}.client(t), routing.Yes},
			{fixedAPI{}.client(t), routing.Yes},
			{nil, routing.Yes},
			{fixedAPI{"vhosts": oneNode}.client(t), routing.No},
		} {
			if got := cache.KeepsDeadQueues(t.Context(), step.api, source.Broker{Product: source.RabbitMQ, Version: "4.3.6"}); got != step.want {
				t.Errorf("step %d: got %v, want %v", i, got, step.want)
			}
			time.Sleep(PollEvery)
		}
	})
}
