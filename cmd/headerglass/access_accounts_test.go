package main

import (
	"net/netip"
	"os"
	"slices"
	"testing"
)

func TestLocalAccounts(t *testing.T) {
	t.Parallel()
	var alone explorerFlags
	if got := alone.localAccounts(environment{"SUDO_UID=1234"}); !slices.Equal(got, []int{0, os.Geteuid(), 1234}) {
		t.Errorf("under sudo, the page answers %v", got)
	}

	for _, shared := range []accessFlags{
		{AuthFile: "users"}, {TokenFile: "tokens"}, {AllowAnonymous: true}, {AllowHost: []string{"example.com"}},
		{TrustedProxy: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}},
	} {
		if got := (&explorerFlags{accessFlags: shared}).localAccounts(nil); got != nil {
			t.Errorf("with %+v, the page answers only %v", shared, got)
		}
	}
}
