package live

import (
	"context"
	"io"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/gorilla/websocket"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

func blockStatus(s *Stream) {
	s.Status = func(ctx context.Context) (Fragments, error) {
		<-ctx.Done()
		return Fragments{}, ctx.Err()
	}
}

func TestShutdownDuringARenderSendsACloseFrame(t *testing.T) {
	for name, block := range map[string]func(*Stream){
		"status": blockStatus,
		"rows": func(s *Stream) {
			s.Rows = func(ctx context.Context, _ io.Writer, _ []archive.Snapshot, _ []archive.Message) error {
				<-ctx.Done()
				return ctx.Err()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := start(t, Config{}, archive.Config{}, block)
				defer f.stop()
				f.add(1, "tenant")
				c := f.dial("")
				defer func() { _ = c.ws.Close() }()
				synctest.Wait()

				var closing sync.WaitGroup
				closing.Go(f.feeds.Close)
				_, _, err := c.ws.ReadMessage()
				closing.Wait()

				if !websocket.IsCloseError(err, websocket.CloseGoingAway) {
					t.Errorf("closed with %v, want 1001", err)
				}
			})
		})
	}
}

func TestOverloadDuringARenderSendsACloseFrame(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := start(t, Config{}, archive.Config{}, blockStatus)
		defer f.stop()
		c := f.dial("q=tenant")
		defer func() { _ = c.ws.Close() }()
		synctest.Wait()

		f.feeds.mu.Lock()
		filters := slices.Collect(maps.Values(f.feeds.filters))
		f.feeds.mu.Unlock()
		f.feeds.giveWay(filters[0])

		if _, _, err := c.ws.ReadMessage(); !websocket.IsCloseError(err, websocket.CloseTryAgainLater) {
			t.Errorf("closed with %v, want 1013", err)
		}
	})
}
