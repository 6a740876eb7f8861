package broker

import (
	"errors"
	"net/http"
	"testing"

	"github.com/headerglass/headerglass/web/broker/internal/leftover"
)

// Only a virtual host that is gone has taken the temporary queue with it.
func TestNodeRemovalTellsAMissingVHostFromAClosedOne(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	closed := c.user(t, "", "")
	c.node.Do(t, http.MethodDelete, "permissions/"+c.vhost+"/user-"+c.vhost, nil)

	for address, missing := range map[string]bool{c.node.URL(c.vhost + "-missing"): true, closed: false} {
		d, err := newDialer(Config{URL: address})
		must(t, err)

		_, err = dialForRemoval(t.Context(), d)
		if err == nil || errors.Is(err, leftover.ErrNoVHost) != missing {
			t.Errorf("vhost %q: got %v, want a refusal that says missing: %t", d.VHost(), err, missing)
		}
	}
}
