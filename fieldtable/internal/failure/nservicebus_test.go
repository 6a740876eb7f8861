package failure

import "testing"

func TestNServiceBus(t *testing.T) {
	message{headers: []string{
		"NServiceBus.ExceptionInfo.ExceptionType", "Shop.PaymentException",
		"NServiceBus.ExceptionInfo.Message", "Card was declined", "NServiceBus.FailedQ", "billing",
		"NServiceBus.TimeOfFailure", "2026-12-01 10:00:01:123456 Z", "NServiceBus.Retries", "3",
	}}.expect(t, "nservicebus|exception|billing|||"+declined+"|10:00:01.123|4")
	message{headers: []string{"NServiceBus.FailedQ", "billing"}}.expect(t, "nservicebus|exception|billing||||||0")
}

func TestRejectionWinsOverAHeader(t *testing.T) {
	for failedAt, want := range map[string]string{
		"": "orders", "2026-12-01 08:00:00:000000 Z": "orders", "2026-12-01 09:00:00:900000 Z": "orders", "2026-12-01 10:00:00:000000 Z": "payments",
	} {
		m := message{headers: []string{"NServiceBus.FailedQ", "payments", "NServiceBus.TimeOfFailure", failedAt}, deaths: []death{{"rejected", "orders", 1}}}
		if f, _ := m.reader(t).Failure(); string(f.Queue) != want {
			t.Errorf("failed at %q: got %s, want %s", failedAt, f.Queue, want)
		}
	}
}
