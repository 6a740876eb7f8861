package quota

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/management"
)

const none = management.Unlimited

func claimEach(c *Channels, sources int) (claims []*ChannelClaim) {
	for range sources {
		claims = append(claims, c.Claim(2))
	}
	return claims
}

func fitting(claims []*ChannelClaim) (places []int) {
	for i, claim := range claims {
		if fits, _ := claim.Fits(); fits {
			places = append(places, i)
		}
	}
	return places
}

func TestChannelsGoToTheOldestSources(t *testing.T) {
	for _, tc := range []struct {
		name            string
		limits          management.Limits
		sources, fit    int
		scarce, isolate bool
	}{
		{"no limit", management.Limits{Channels: none, Connections: none}, 64, 64, false, false},
		{"a distant limit", management.Limits{Channels: 200, Connections: none}, 64, 64, false, false},
		{"a near limit", management.Limits{Channels: 150, Connections: none}, 64, 64, true, true},
		{"one channel stays spare", management.Limits{Channels: 10, Connections: none}, 8, 4, true, true},
		{"an odd limit", management.Limits{Channels: 11, Connections: none}, 8, 5, true, true},
		{"the first may always try", management.Limits{Channels: 1, Connections: none}, 2, 1, true, true},
		{"few connections", management.Limits{Channels: 10, Connections: 20}, 8, 4, true, false},
		{"enough connections", management.Limits{Channels: 10, Connections: 22}, 8, 4, true, true},
	} {
		var c Channels
		c.SetLimits(tc.limits)
		fit := fitting(claimEach(&c, tc.sources))
		if len(fit) != tc.fit || fit[len(fit)-1] != tc.fit-1 || c.Scarce() != tc.scarce || c.Isolate() != tc.isolate {
			t.Errorf("%s: %v fit, scarce %t, isolate %t; want %+v", tc.name, fit, c.Scarce(), c.Isolate(), tc)
		}
	}
}

func TestSteadySourcesNeedNoSpareChannel(t *testing.T) {
	var c Channels
	c.SetLimits(management.Limits{Channels: 10, Connections: none})
	claims := claimEach(&c, 1)
	for range 6 {
		claims = append(claims, c.ClaimSteady(2))
	}
	if got := len(fitting(claims)); got != 4 {
		t.Errorf("beside a source that reads in passes %d fit, want 4", got)
	}

	claims[0].Release()
	if got := len(fitting(claims[1:])); got != 5 {
		t.Errorf("without it %d fit, want 5", got)
	}
}

func TestReleasedChannelsGoToTheNextSource(t *testing.T) {
	var c Channels
	c.SetLimits(management.Limits{Channels: 5, Connections: none})
	claims := claimEach(&c, 4)
	claims[0].Release()
	claims[0].Release()
	if got := fitting(claims[1:]); !slices.Equal(got, []int{0, 1}) {
		t.Errorf("of the remaining sources %v fit, want the first two", got)
	}
}

func TestRefusalStandsInForAnUnlistedLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Channels
		claims := claimEach(&c, 6)
		want := func(when string, fit int, isolate bool) {
			t.Helper()
			if got := len(fitting(claims)); got != fit || c.Isolate() != isolate {
				t.Errorf("%s: %d fit, isolate %t; want %d, %t", when, got, c.Isolate(), fit, isolate)
			}
		}

		want("before a refusal", 6, false)
		c.Refused(10)
		want("after it", 4, true)
		time.Sleep(refusedLimitLasts)
		want("when the limit may have been raised", 6, true)
		time.Sleep(scarcityLasts)
		want("when it evidently was", 6, false)
	})
}
