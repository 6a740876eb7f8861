package management

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestRefusedSearchWaitsForNewCredentials(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mock := &mockAPI{password: "old", refuse: refuseExcept("new")}
		api := NewAPI(nil, &Search{
			LoginChanged: mock.client(t, "v").Dialer.LoginChanged,
			Find: func(ctx context.Context) (*Client, error) {
				client := mock.client(t, "v")
				if err := listQueues(ctx, client); err != nil {
					return nil, err
				}
				return client, nil
			},
		})
		reconnectFor := func(d time.Duration) (refused int) {
			mock.counts = mockCounts{}
			for range d / time.Second {
				api.Connected()
				api.Seek(t.Context())
				time.Sleep(time.Second)
			}
			return mock.counts.refused
		}

		reconnectFor(90 * time.Second)
		if got := reconnectFor(10 * time.Minute); got < 9 || got > 10 {
			t.Errorf("got %d searches in 10 minutes, want 9 or 10", got)
		}

		mock.password = "new"
		api.Seek(t.Context())
		if err := api.Missing(); err != nil {
			t.Errorf("with new credentials: %v", err)
		}
	})
}
