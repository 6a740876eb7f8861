import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.retry.RepublishMessageRecoverer;

/**
 * A Spring listener on the queue "invoices". With the argument "broken" it sends three orders and fails on
 * each, and they are republished to "invoices.dlq". With "fixed" it prints three orders that it receives.
 */
public class SpringWorker {
    public static void main(String[] args) throws Exception {
        boolean broken = args[1].equals("broken");
        var connections = new CachingConnectionFactory(new java.net.URI(args[0]));
        var template = new RabbitTemplate(connections);
        var handled = new CountDownLatch(3);
        var republish = new RepublishMessageRecoverer(template, "", "invoices.dlq").includeStackTrace(true);
        var container = new SimpleMessageListenerContainer(connections);
        container.setQueueNames("invoices");
        container.setAdviceChain(RetryInterceptorBuilder.stateless().maxRetries(0).recoverer((message, cause) -> {
            republish.recover(message, cause);
            handled.countDown();
        }).build());
        container.setMessageListener((MessageListener) message -> {
            String order = new String(message.getBody());
            if (broken) {
                throw new IllegalStateException("order " + order + " not found");
            }
            System.out.println("processed " + order + " " + message.getMessageProperties().getHeaders().keySet());
            handled.countDown();
        });
        container.start();
        for (int order = 4711; broken && order < 4714; order++) {
            template.convertAndSend("", "invoices", String.valueOf(order));
        }
        boolean done = handled.await(60, TimeUnit.SECONDS);
        container.stop();
        connections.destroy();
        System.exit(done ? 0 : 1);
    }
}
