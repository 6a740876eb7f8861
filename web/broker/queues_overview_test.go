package broker

import (
	"slices"
	"strings"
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

func TestSearchForDeadLettersBlamesABrokerThatIsDown(t *testing.T) {
	lister, err := NewLister(Config{URL: "amqp://" + deadAddress(t), SeekManagement: true, Hosts: &Hosts{}})
	must(t, err)
	if _, err := lister.FindDeadLetters(t.Context(), false); err == nil || strings.Contains(err.Error(), "management API") {
		t.Errorf("got %v, want the reason why the broker cannot be reached", err)
	}
}
