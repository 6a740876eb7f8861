<?php
// A Symfony Messenger worker without retries, which polls once a second and discards a redelivered message.
// See TestWorkers_Bystander. The job "slow" lasts until the file of the second argument exists. A line that begins with
// "exit" publishes its other words, and stops the worker.

use Symfony\Component\EventDispatcher\EventDispatcher;
use Symfony\Component\Messenger\Bridge\Amqp\Transport\{AmqpTransport, Connection};
use Symfony\Component\Messenger\{Envelope, MessageBus, Worker};
use Symfony\Component\Messenger\Event\{WorkerMessageFailedEvent, WorkerRunningEvent};
use Symfony\Component\Messenger\Handler\HandlersLocator;
use Symfony\Component\Messenger\Middleware\{HandleMessageMiddleware, RejectRedeliveredMessageMiddleware};

foreach (['EventDispatcher', 'Messenger', 'Messenger/Bridge/Amqp'] as $component) {
    require_once "Symfony/Component/$component/autoload.php";
}

class Order
{
    public function __construct(public string $name)
    {
    }
}

$transport = new AmqpTransport(Connection::fromDsn("$argv[1]/work"));
$transport->setup();
$handler = function (Order $order) use ($argv) {
    echo "report: $order->name\n";
    while ($order->name === 'slow' && !file_exists($argv[2])) {
        usleep(50_000);
    }
};
$bus = new MessageBus([
    new RejectRedeliveredMessageMiddleware(),
    new HandleMessageMiddleware(new HandlersLocator([Order::class => [$handler]])),
]);

$events = new EventDispatcher();
$events->addListener(WorkerMessageFailedEvent::class, function (WorkerMessageFailedEvent $event) {
    echo "report: {$event->getThrowable()->getMessage()}\n";
});
$events->addListener(WorkerRunningEvent::class, function (WorkerRunningEvent $event) use ($transport) {
    if (!$event->isWorkerIdle()) { // publishing before the sleep leaves the messages ready for a second
        return;
    }
    if ($line = fgets(STDIN)) {
        foreach (explode(' ', trim($line)) as $name) {
            $name === 'exit' ? $event->getWorker()->stop() : $transport->send(new Envelope(new Order($name)));
        }
    } elseif (feof(STDIN)) {
        $event->getWorker()->stop();
    }
});

stream_set_blocking(STDIN, false);
echo "report: ready\n";
(new Worker(['work' => $transport], $bus, $events))->run();
