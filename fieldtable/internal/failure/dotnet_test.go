package failure

import "testing"

const declined = "Shop.PaymentException|Card was declined"

func TestMassTransit(t *testing.T) {
	message{headers: []string{
		"MT-Reason", "fault", "MT-Fault-ExceptionType", "Shop.PaymentException", "MT-Fault-Message", "Card was declined",
		"MT-Fault-Timestamp", "2026-12-01T10:00:00.1234567Z", "MT-Fault-RetryCount", "2",
		"MT-Fault-InputAddress", "rabbitmq://broker/shop/billing?bind=true",
	}}.expect(t, "masstransit|fault|billing|||"+declined+"|10:00:00.123|3")
	message{headers: []string{"MT-Reason", "dead-letter"}, exchange: "billing_skipped"}.
		expect(t, "masstransit|dead-letter|billing||||||1")
}

func TestNServiceBus(t *testing.T) {
	message{headers: []string{
		"NServiceBus.ExceptionInfo.ExceptionType", "Shop.PaymentException",
		"NServiceBus.ExceptionInfo.Message", "Card was declined", "NServiceBus.FailedQ", "billing",
		"NServiceBus.TimeOfFailure", "2026-12-01 10:00:01:123456 Z", "NServiceBus.Retries", "3",
	}}.expect(t, "nservicebus|exception|billing|||"+declined+"|10:00:01.123|4")
}

func TestRebus(t *testing.T) {
	const thrown = "12/1/2026 10:00:00 AM +00:00: Shop.PaymentException: Card was declined\r\n   at Shop.Handle()"
	for details, attempts := range map[string]string{
		thrown: "0", "5 unhandled exceptions: " + thrown: "5",
	} {
		message{headers: []string{"rbs2-error-details", details, "rbs2-source-queue", "billing"}}.
			expect(t, "rebus|exception|billing|||"+declined+"||"+attempts)
	}
}

func TestWolverine(t *testing.T) {
	message{headers: []string{
		"exception-type", "Shop.PaymentException", "exception-message", "Card was declined",
		"failed-at", "1796115600250", "original-destination", "rabbitmq://queue/billing", "attempts", "2",
	}}.expect(t, "wolverine|exception|billing|||"+declined+"|09:00:00.25|2")
}

func TestEasyNetQ(t *testing.T) {
	const wrapper = `{"RoutingKey": "charge", "Exchange": "Shop.Charge", "Queue": "billing", ` +
		`"Exception": "Shop.PaymentException: Card was declined\r\n   at Shop.Handle()", ` +
		`"Message": "{\"id\":1}", "DateTime": "2026-12-01T10:00:00Z"}`
	message{body: wrapper}.expect(t, "easynetq|exception|billing|Shop.Charge|charge|"+declined+"|10:00:00|0")
	message{body: wrapper[:140]}.expect(t, "easynetq|exception|billing|Shop.Charge|charge|"+declined+"||0")
	message{body: `{"Exception": "A: an ordinary message about one"}`}.expect(t, "none")
}
