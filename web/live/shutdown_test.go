package live

import (
	"context"
	"io"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/gorilla/websocket"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

func TestShutdownDuringARenderSendsACloseFrame(t *testing.T) {
	for name, block := range map[string]func(*Stream){
		"status": func(s *Stream) {
			s.Status = func(ctx context.Context) (Fragments, error) {
				<-ctx.Done()
				return Fragments{}, ctx.Err()
			}
		},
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
