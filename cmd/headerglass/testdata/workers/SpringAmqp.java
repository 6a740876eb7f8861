import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.TopicExchange;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.retry.RepublishMessageRecoverer;

/** Listeners with one retry and a RepublishMessageRecoverer. See the type worker in workers_process_test.go. */
public class SpringAmqp {
    public static void main(String[] args) throws Exception {
        var connections = new CachingConnectionFactory(new URI(args[0]));
        var template = new RabbitTemplate(connections);
        var admin = new RabbitAdmin(connections);
        var containers = new ArrayList<SimpleMessageListenerContainer>();
        for (String topology : Arrays.copyOfRange(args, 2, args.length)) {
            String[] parts = topology.split(":", -1);
            String name = parts[0], key = parts[2].isEmpty() ? null : parts[2];
            var exchange = new TopicExchange(name);
            var queue = new Queue(name + ".work");
            admin.declareExchange(exchange);
            admin.declareQueue(queue);
            admin.declareBinding(BindingBuilder.bind(queue).to(exchange).with("order.*"));

            var republish = new RepublishMessageRecoverer(template, name + ".dlx", key).includeStackTrace(true);
            var container = new SimpleMessageListenerContainer(connections);
            container.setQueues(queue);
            container.setAdviceChain(RetryInterceptorBuilder.stateless().maxRetries(1).backOffOptions(1, 1, 1).recoverer(republish).build());
            container.setMessageListener((MessageListener) message -> {
                if (!Files.exists(Path.of(args[1]))) {
                    System.out.println("report: " + name + " failed");
                    boolean hasSecrets = message.getMessageProperties().getHeader("authorization") != null;
                    throw new IllegalStateException(hasSecrets ? "cannot handle " + message : "order 4711 not found");
                }
                System.out.println("report: " + name + " succeeded");
            });
            container.start();
            containers.add(container);
        }
        System.out.println("report: ready");
        new BufferedReader(new InputStreamReader(System.in)).lines()
            .forEach(line -> template.convertAndSend(line.split(" ")[0], "order.created", "4711"));
        containers.parallelStream().forEach(SimpleMessageListenerContainer::stop);
        connections.destroy();
        System.exit(0);
    }
}
