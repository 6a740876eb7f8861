package failure

import "testing"

func TestEasyNetQ(t *testing.T) {
	const wrapper = `{"RoutingKey": "charge", "Exchange": "Shop.Charge", "Queue": "billing", ` +
		`"Exception": "Shop.PaymentException: Card was declined\r\n   at Shop.Handle()", ` +
		`"Message": "{\"id\":1}", "DateTime": "2026-12-01T10:00:00Z"}`
	message{body: wrapper}.expect(t, "easynetq|exception|billing|Shop.Charge|charge|"+declined+"|10:00:00|0")
	message{body: wrapper[:140]}.expect(t, "easynetq|exception|billing|Shop.Charge|charge|"+declined+"||0")
	message{body: `{"Exception": "A: an ordinary message about one"}`}.expect(t, "none")
}
