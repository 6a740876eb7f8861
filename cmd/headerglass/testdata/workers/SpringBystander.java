import java.net.URI;
import java.util.Scanner;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.TopicExchange;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;

/** A listener behind a topic exchange. See TestWorkers_Bystander. */
public class SpringBystander {
    public static void main(String[] args) throws Exception {
        var connections = new CachingConnectionFactory(new URI(args[0]));
        var admin = new RabbitAdmin(connections);
        var exchange = new TopicExchange("orders");
        var queue = new Queue("work");
        admin.declareExchange(exchange);
        admin.declareQueue(queue);
        admin.declareBinding(BindingBuilder.bind(queue).to(exchange).with("order.*"));

        var container = new SimpleMessageListenerContainer(connections);
        container.setQueues(queue);
        container.setMessageListener((MessageListener) message -> {
            String mark = message.getMessageProperties().isRedelivered() ? " redelivered" : "";
            System.out.println("report: " + new String(message.getBody()) + mark);
        });
        container.start();
        System.out.println("report: ready");

        new RabbitTemplate(connections).invoke(oneChannel -> {
            new Scanner(System.in).tokens().forEach(name -> oneChannel.convertAndSend("orders", "order.created", name));
            return null;
        });
        container.stop();
        connections.destroy();
        System.exit(0);
    }
}
