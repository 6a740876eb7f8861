package failure

import "testing"

func TestRebus(t *testing.T) {
	const thrown = "12/1/2026 10:00:00 AM +00:00: Shop.PaymentException: Card was declined\r\n   at Shop.Handle()"
	for details, attempts := range map[string]string{
		thrown: "0", "5 unhandled exceptions: " + thrown: "5",
	} {
		message{headers: []string{"rbs2-error-details", details, "rbs2-source-queue", "billing"}}.
			expect(t, "rebus|exception|billing|||"+declined+"||"+attempts)
	}
}
