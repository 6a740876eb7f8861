<?php
// A Symfony Messenger worker with the default serializer, two retries and a failure transport.
// See the type worker in workers_process_test.go.

use Symfony\Component\DependencyInjection\Container;
use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\{AmqpStamp, AmqpTransport, Connection};
use Symfony\Component\Messenger\{Envelope, MessageBus, Worker};
use Symfony\Component\Messenger\Event\WorkerRunningEvent;
use Symfony\Component\Messenger\EventListener\{AddErrorDetailsStampListener, SendFailedMessageForRetryListener, SendFailedMessageToFailureTransportListener};
use Symfony\Component\Messenger\Handler\HandlersLocator;
use Symfony\Component\Messenger\Middleware\{FailedMessageProcessingMiddleware, HandleMessageMiddleware};
use Symfony\Component\Messenger\Retry\MultiplierRetryStrategy;

foreach (['DependencyInjection', 'ErrorHandler', 'EventDispatcher', 'Messenger', 'Messenger/Bridge/Amqp'] as $component) {
    require_once "Symfony/Component/$component/autoload.php";
}

class Order
{
    public function __construct(public string $topology)
    {
    }
}

[, $url, $fixed] = $argv;
$transports = [];
[$senders, $failureSenders, $strategies] = [new Container(), new Container(), new Container()];
foreach (array_slice($argv, 3) as $topology) {
    [$name, $kind] = explode(':', $topology);
    $transports[$name] = new AmqpTransport(Connection::fromDsn("$url/$name", [
        'exchange' => ['name' => $name, 'type' => 'topic'],
        'queues' => ["$name.work" => ['binding_keys' => ['order.*']]],
    ]));
    $transports[$name]->setup();
    $senders->set($name, $transports[$name]);
    $strategies->set($name, new MultiplierRetryStrategy(2, 10));
    $failureSenders->set($name, new AmqpTransport(Connection::fromDsn("$url/$name.dlx", [
        'exchange' => ['name' => "$name.dlx", 'type' => $kind],
        'queues' => ["$name.dlq" => ['binding_keys' => ["$name.work"]]],
    ])));
}

$handler = function (Order $order) use ($fixed) {
    clearstatcache();
    if (!file_exists($fixed)) {
        echo "report: $order->topology failed\n";
        throw new RuntimeException('order 4711 not found');
    }
    echo "report: $order->topology succeeded\n";
};
$bus = new MessageBus([
    new FailedMessageProcessingMiddleware(),
    new HandleMessageMiddleware(new HandlersLocator([Order::class => [$handler]])),
]);

$events = new EventDispatcher();
$events->addSubscriber(new AddErrorDetailsStampListener());
$events->addSubscriber(new SendFailedMessageForRetryListener($senders, $strategies));
$events->addSubscriber(new SendFailedMessageToFailureTransportListener($failureSenders));
$events->addListener(WorkerRunningEvent::class, function (WorkerRunningEvent $event) use ($transports) {
    if ($line = fgets(STDIN)) {
        $name = strtok($line, ' ');
        $transports[$name]->send(new Envelope(new Order($name), [new AmqpStamp('order.created')]));
    } elseif (feof(STDIN)) {
        $event->getWorker()->stop();
    }
});

stream_set_blocking(STDIN, false);
echo "report: ready\n";
(new Worker($transports, $bus, $events))->run(['sleep' => 50_000]);
