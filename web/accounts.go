package web

import (
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/headerglass/headerglass/web/internal/peer"
)

var errAccount = errors.New("web: another local account")

type peerKey struct{}

// withPeer has the peer's account looked up once for a connection, when a request first needs it.
func withPeer(ctx context.Context, conn net.Conn) context.Context {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return ctx
	}
	return context.WithValue(ctx, peerKey{}, sync.OnceValues(func() (int, error) { return peer.UID(tcp) }))
}

// fromOtherAccount reports whether r comes from a local account that Config.Accounts does not have.
func (s *Server) fromOtherAccount(r *http.Request) bool {
	lookUp, ok := r.Context().Value(peerKey{}).(func() (int, error))
	if s.cfg.Accounts == nil || !ok {
		return false
	}

	uid, err := lookUp()
	if errors.Is(err, peer.ErrUnknown) {
		return false
	}
	return err != nil || !slices.Contains(s.cfg.Accounts, uid)
}

// refuseOtherAccounts leaves them health and metrics, because monitoring runs under accounts of its own.
func (s *Server) refuseOtherAccounts(next http.Handler) http.Handler {
	if s.cfg.Accounts == nil {
		return next
	}

	reminder := &rate.Sometimes{Interval: time.Minute} // any local account could fill the log otherwise
	return s.handle(func(w http.ResponseWriter, r *http.Request) error {
		if s.fromOtherAccount(r) {
			if found, _ := s.route(r); !found.monitored {
				s.logOtherAccount(r, reminder)
				return errAccount
			}
		}
		next.ServeHTTP(w, r)
		return nil
	})
}

// logOtherAccount repeats the remedy for the administrator, who does not see the 403. A peer that has gone is refused
// too, but may well have been the page's own account.
func (s *Server) logOtherAccount(r *http.Request, reminder *rate.Sometimes) {
	lookUp, _ := r.Context().Value(peerKey{}).(func() (int, error))
	if uid, err := lookUp(); err == nil {
		reminder.Do(func() { s.logger.Warn("another local account was refused", "uid", uid, "hint", s.cfg.Remedies.Account) })
	}
}
