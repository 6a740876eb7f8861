package access

import (
	"errors"
	"net/http/httptest"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

func TestGuessingIsLimitedAfterTheUserHasLoggedIn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGuarded(t)
		from := func(address, password string) error {
			r := httptest.NewRequest("GET", "/", nil)
			r.RemoteAddr = address + ":1"
			r.SetBasicAuth("ann", password)
			_, err := g.Login(r)
			return err
		}
		flood := func(address string) {
			for range addrFailures {
				g.refuses("a wrong password", from(address, "wrong"))
			}
			for range lateLine {
				go func() { _ = from(address, "wrong") }()
			}
			synctest.Wait()
		}

		const (
			office   = "192.0.2.1"
			home     = "192.0.2.2"
			stranger = "198.51.100.7"
		)
		g.admits("the first login", from(office, testPassword))
		g.admits("the cached password from a second network", from(home, testPassword))

		flood(stranger)
		err := from(stranger, testPassword)
		if _, limited := errors.AsType[*LimitError](err); !limited {
			t.Errorf("a right guess beyond the limit: got %v, want the same refusal as a wrong guess", err)
		}

		for _, address := range []string{office, home} {
			flood(address)
			g.admits("ann beside a flood from "+address, from(address, testPassword))
		}

		time.Sleep(time.Minute)
		g.admits("the right password after the flood", from(stranger, testPassword))
		for range lateLine {
			go func() { _ = from(stranger, "wrong") }()
		}
		synctest.Wait()
		g.admits("a network that has logged in beyond the limit", from(stranger, testPassword))
		time.Sleep(time.Minute)
	})
}

func TestNetworkSetIsLimited(t *testing.T) {
	var set networkSet
	address := netip.MustParseAddr("10.0.0.0")
	for range 3 * maxNetworks {
		address = address.Next()
		set.add(netip.PrefixFrom(address, 32))
	}

	if len(set.networks) > maxNetworks || !set.has(netip.PrefixFrom(address, 32)) {
		t.Errorf("got %d networks, want at most %d, with the last one", len(set.networks), maxNetworks)
	}
}
