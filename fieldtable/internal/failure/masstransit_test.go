package failure

import "testing"

func TestMassTransit(t *testing.T) {
	message{headers: []string{
		"MT-Reason", "fault", "MT-Fault-ExceptionType", "Shop.PaymentException", "MT-Fault-Message", "Card was declined",
		"MT-Fault-Timestamp", "2026-12-01T10:00:00.1234567Z", "MT-Fault-RetryCount", "2",
		"MT-Fault-InputAddress", "rabbitmq://broker/shop/billing?bind=true",
	}}.expect(t, "masstransit|fault|billing|||"+declined+"|10:00:00.123|3")
	message{headers: []string{"MT-Reason", "dead-letter"}, exchange: "billing_skipped"}.
		expect(t, "masstransit|dead-letter|billing||||||1")
}
