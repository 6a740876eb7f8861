package broker

import (
	"strconv"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeCompatSettledCountAwaitsARequeue(t *testing.T) {
	t.Parallel()
	const steps, stepSize = 6, 3000
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, steps*stepSize)

	reader := c.another(t)
	must(t, reader.Qos(stepSize, 0, false))
	for step := range steps {
		deliveries, err := reader.Consume("q", strconv.Itoa(step), false, false, false, false, nil)
		must(t, err)
		for range stepSize {
			<-deliveries
		}
		must(t, reader.Cancel(strconv.Itoa(step), false))
	}
	must(t, reader.Nack(0, true, true))
	must(t, reader.Channel.Close())

	q, err := settledCount(func() (amqp.Queue, error) { return awaitCount(c.Channel, "q") })
	if err != nil || q.Messages != steps*stepSize {
		t.Errorf("counted %d messages (%v), want %d", q.Messages, err, steps*stepSize)
	}
}
