package broker

import (
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// settledCount repeats count until the queue has taken back what a reader has just requeued, and returns the last answer.
func settledCount(count func() (amqp.Queue, error)) (amqp.Queue, error) {
	var settling reading.Settling
	for {
		q, err := count()
		if err != nil || settling.Settled(time.Now(), q.Messages) {
			return q, err
		}
		time.Sleep(reading.SettlePause)
	}
}
