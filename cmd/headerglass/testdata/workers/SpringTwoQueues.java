import java.net.URI;
import java.util.ArrayList;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.retry.RepublishMessageRecoverer;

/** The listeners of carts and invoices, which share the dead-letter queue dlq. See workers_explanations_test.go. */
public class SpringTwoQueues {
    public static void main(String[] args) throws Exception {
        var connections = new CachingConnectionFactory(new URI(args[0]));
        var republish = new RepublishMessageRecoverer(new RabbitTemplate(connections), "", "dlq").includeStackTrace(true);
        var containers = new ArrayList<SimpleMessageListenerContainer>();
        for (String queue : new String[] {"carts", "invoices"}) {
            var container = new SimpleMessageListenerContainer(connections);
            container.setQueueNames(queue);
            container.setAdviceChain(RetryInterceptorBuilder.stateless().maxRetries(0).recoverer(republish).build());
            container.setMessageListener((MessageListener) message -> {
                Integer retries = (Integer) message.getMessageProperties().getHeaders().get("retries");
                if (new String(message.getBody()).contains("\"vat\":null")) {
                    throw new IllegalArgumentException("cannot compute the tax");
                }
            });
            container.start();
            containers.add(container);
        }
        System.out.println("report: ready");
        System.in.readAllBytes();
        containers.parallelStream().forEach(SimpleMessageListenerContainer::stop);
        connections.destroy();
        System.exit(0);
    }
}
