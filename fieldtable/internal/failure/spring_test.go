package failure

import "testing"

func TestSpring(t *testing.T) {
	m := message{headers: []string{
		"x-exception-message", "Card was declined",
		"x-exception-stacktrace", "org.springframework.amqp.rabbit.support.ListenerExecutionFailedException: " +
			"Listener method threw exception\n\tat x.y(Z.java:1)\nCaused by: shop.PaymentException: Card was declined\n" +
			"\tat shop.Charge.run(Charge.java:42)\nCaused by: java.io.IOException: reset\n",
		"x-original-exchange", "orders", "x-original-routingKey", "billing",
	}}
	m.expect(t, "spring|exception||orders|billing|shop.PaymentException|Card was declined||0")
	m.deaths = []death{{"expired", "delay", 1}}
	m.expect(t, "spring|exception||orders|billing|shop.PaymentException|Card was declined||0")
	m.deaths = []death{{"expired", "retry", 2}, {"rejected", "billing", 2}}
	m.expect(t, "spring|rejected|billing|orders|billing|shop.PaymentException|Card was declined|09:00:00|2")
}

func TestSpringCloudStream(t *testing.T) {
	message{headers: []string{
		"x-exception-message", "Retry policy exhausted",
		"x-exception-stacktrace", "org.springframework.messaging.MessagingException: Retry policy exhausted\n\tat x.y(Z.java:1)\n" +
			"Caused by: org.springframework.core.retry.RetryException: Retry policy exhausted\n" +
			"\tSuppressed: org.springframework.messaging.MessageHandlingException: error\n\tCaused by: shop.Earlier: attempt\n" +
			"Caused by: org.springframework.messaging.MessageHandlingException: error occurred in message handler\n" +
			"Caused by: shop.PaymentException: Card was declined\nCaused by: java.io.IOException: reset\n",
		"x-original-exchange", "orders", "x-original-routingKey", "billing",
	}}.expect(t, "spring|exception||orders|billing|shop.PaymentException|Card was declined||0")
}
