package failure

import "testing"

func TestNServiceBus(t *testing.T) {
	message{headers: []string{
		"NServiceBus.ExceptionInfo.ExceptionType", "Shop.PaymentException",
		"NServiceBus.ExceptionInfo.Message", "Card was declined", "NServiceBus.FailedQ", "billing",
		"NServiceBus.TimeOfFailure", "2026-12-01 10:00:01:123456 Z", "NServiceBus.Retries", "3",
	}}.expect(t, "nservicebus|exception|billing|||"+declined+"|10:00:01.123|4")
}
