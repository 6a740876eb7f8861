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
)

const (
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

func TestClusterCache_Learn(t *testing.T) {
	for _, tc := range []struct {
		product, version, flags string
		nodes                   int
		want                    Cluster
	}{
		{version: "4.2.5", nodes: 2, flags: withKhepri, want: KeepsDeadQueues},
		{version: "4.3.6", nodes: 2, want: KeepsDeadQueues},
		{version: "4.2.5", nodes: 2, flags: withMnesia, want: OtherCluster},
		{version: "4.2.5", nodes: 2},
		{version: "4.3.6", nodes: 1, flags: withKhepri, want: OneNode},
		{version: "3.10.8", nodes: 1, want: OneNode},
		{version: "4.3.6"},
		{version: "4.1.8", nodes: 2, flags: withKhepri, want: OtherCluster},
		{version: "4.3.0", nodes: 1, flags: withKhepri, product: source.LavinMQ, want: OtherCluster},
	} {
		api := fixedAPI{"feature-flags": tc.flags}.client(t)
		b := source.Broker{Product: cmp.Or(tc.product, source.RabbitMQ), Version: tc.version}
		if got := new(ClusterCache).Learn(t.Context(), api, b, tc.nodes); got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}

func TestClusterCache_KeepsWhatTheAPINoLongerTells(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var cache ClusterCache
		for i, step := range []struct {
			api   *Client
			nodes int
			want  Cluster
		}{
			{nil, 0, UnknownCluster},
			{fixedAPI{"feature-flags": withKhepri}.client(t), 2, KeepsDeadQueues},
			{fixedAPI{}.client(t), 2, KeepsDeadQueues},
			{nil, 0, KeepsDeadQueues},
			{fixedAPI{}.client(t), 1, OneNode},
			{fixedAPI{}.client(t), 2, UnknownCluster},
		} {
			if got := cache.Learn(t.Context(), step.api, source.Broker{Product: source.RabbitMQ, Version: "4.2.5"}, step.nodes); got != step.want {
				t.Errorf("step %d: got %v, want %v", i, got, step.want)
			}
			time.Sleep(PollEvery)
		}
	})
}
