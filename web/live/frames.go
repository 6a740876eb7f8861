package live

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/headerglass/headerglass/web/budget"
)

// ServeFrames upgrades r for a program instead of a page: produce sends text frames until its context
// ends, and nothing is acknowledged. The connection counts toward the same limits as those of Serve. An
// error means that nothing was written to w.
func (fs *Feeds) ServeFrames(
	w http.ResponseWriter, r *http.Request, addr string, produce func(ctx context.Context, send func([]byte) error) error,
) error {
	if err := fs.admit(addr); err != nil {
		return err
	}
	defer fs.leave(addr)
	ws, err := fs.upgrader.Upgrade(metered{w}, r, nil)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(budget.For(fs.ctx, addr))
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = ws.NetConn().SetDeadline(time.Now().Add(lingerWait)) })()
	c := &conn{feeds: fs, ws: ws, credit: make(chan struct{}, 1)}
	var helpers sync.WaitGroup
	helpers.Go(func() {
		defer cancel()
		c.read()
	})
	helpers.Go(func() { keepAlive(ctx, ws) })
	err = produce(ctx, func(frame []byte) error {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		_ = ws.SetWriteDeadline(time.Now().Add(writeWait))
		return ws.WriteMessage(websocket.TextMessage, frame)
	})
	if fs.ctx.Err() != nil {
		c.refuse(websocket.CloseGoingAway, "the explorer is shutting down")
	} else if ctx.Err() == nil {
		fs.logger.DebugContext(ctx, "live connection ended", "error", err)
		c.refuse(websocket.CloseTryAgainLater, "the feed cannot go on")
	}
	cancel()
	_ = ws.Close()
	helpers.Wait()
	return nil
}

func keepAlive(ctx context.Context, ws *websocket.Conn) {
	tick := time.NewTicker(pingInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-tick.C:
			_ = ws.WriteControl(websocket.PingMessage, nil, now.Add(writeWait)) // the reader notices a dead peer
		}
	}
}
