package broker

import (
	"slices"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
)

func TestPaddedSamplesAreNoGrowth(t *testing.T) {
	for _, tc := range []struct {
		uptime       time.Duration
		depths, want []int64
	}{
		{time.Minute, []int64{0, 0, 0, 7}, nil},
		{2 * time.Minute, []int64{0, 0, 7, 7, 9}, []int64{7, 7, 9}},
		{0, []int64{0, 0, 7, 7}, []int64{7, 7}},
		{time.Hour, []int64{0, 0, 7, 7}, []int64{0, 0, 7, 7}},
		{0, []int64{3, 0, 7}, []int64{3, 0, 7}},
	} {
		if got := deadletters.WithoutPadding(tc.depths, tc.uptime); !slices.Equal(got, tc.want) {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}
