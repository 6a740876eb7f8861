package management

import "testing"

func TestFailedRequestKeepsTheKnownLimits(t *testing.T) {
	var cache LimitCache
	for _, step := range []struct {
		name        string
		user, vhost limitValues
		want        Limits
	}{
		{"nothing is told", nil, nil, Limits{Unlimited, Unlimited, Unlimited}},
		{"both are told", limitValues{"max-channels": 10, "max-connections": 2}, limitValues{"max-queues": 20}, Limits{10, 2, 20}},
		{"the user's request fails", nil, limitValues{"max-queues": 30}, Limits{10, 2, 30}},
		{"the user's limits are lifted", limitValues{"max-channels": -1}, nil, Limits{Unlimited, Unlimited, 30}},
	} {
		cache.update(step.user, step.vhost)
		if got := cache.limits(); got != step.want {
			t.Errorf("%s: got %+v, want %+v", step.name, got, step.want)
		}
	}
}
