// A Watermill router with the middleware PoisonQueue. See the type worker in workers_process_test.go.
//
// A topic is a queue here. The task "poison" is parked by the middleware. The task "reject" is left to the broker.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
)

var errRejected = errors.New("order 4711 is rejected")

func main() {
	url := os.Args[1]
	fixed := os.Args[2]
	logger := watermill.NewStdLogger(false, false)
	publisher := must(amqp.NewPublisher(amqp.NewDurableQueueConfig(url), logger))
	router := must(message.NewRouter(message.RouterConfig{}, logger))

	for _, topology := range os.Args[3:] {
		name, _, _ := strings.Cut(topology, ":")
		config := amqp.NewDurableQueueConfig(url)
		config.Consume.NoRequeueOnNack = true
		config.Queue.Arguments = map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": name + ".dlq"}

		subscriber := must(amqp.NewSubscriber(config, logger))
		poisons := func(err error) bool { return !errors.Is(err, errRejected) }
		handler := router.AddConsumerHandler(name, name+".work", subscriber, handle(name, fixed))
		handler.AddMiddleware(must(middleware.PoisonQueueWithFilter(publisher, name+".dlq", poisons)))
	}

	go func() { check(router.Run(context.Background())) }()
	<-router.Running()
	fmt.Println("report: ready")

	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		name, task, _ := strings.Cut(lines.Text(), " ")
		check(publisher.Publish(name+".work", message.NewMessage(watermill.NewUUID(), []byte(task))))
	}
	check(router.Close())
}

func handle(name, fixed string) message.NoPublishHandlerFunc {
	return func(m *message.Message) error {
		if _, err := os.Stat(fixed); err == nil {
			// The context ends after the ack. A router that is closed before that nacks the message.
			context.AfterFunc(m.Context(), func() { fmt.Println("report:", name, "succeeded") })
			return nil
		}

		fmt.Println("report:", name, "failed")
		if string(m.Payload) == "reject" {
			return errRejected
		}
		return errors.New("order 4711 not found")
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
