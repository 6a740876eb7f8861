package failure

import "testing"

func TestWolverine(t *testing.T) {
	message{headers: []string{
		"exception-type", "Shop.PaymentException", "exception-message", "Card was declined",
		"failed-at", "1796115600250", "original-destination", "rabbitmq://queue/billing", "attempts", "2",
	}}.expect(t, "wolverine|exception|billing|||"+declined+"|09:00:00.25|2")
}
