import java.net.URI;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageBuilder;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.adapter.MessageListenerAdapter;

/** Answers on the queue pricing, after a call of its own to the queue tax. See workers_follow_test.go. */
public class SpringPricing {
    private static RabbitTemplate template;

    public Message handleMessage(Message request) {
        Object trace = request.getMessageProperties().getHeader("traceparent");
        Message tax = template.sendAndReceive("tax", MessageBuilder.withBody(request.getBody()).setHeader("traceparent", trace).build());
        return MessageBuilder.withBody(tax.getBody()).build();
    }

    public static void main(String[] args) throws Exception {
        var connections = new CachingConnectionFactory(new URI(args[0]));
        template = new RabbitTemplate(connections);
        template.setReplyTimeout(60_000);

        var listener = new MessageListenerAdapter(new SpringPricing());
        listener.setMessageConverter(null);
        var container = new SimpleMessageListenerContainer(connections);
        container.setQueueNames("pricing");
        container.setMessageListener(listener);
        container.start();
        System.out.println("report: ready");

        System.in.readAllBytes();
        container.stop();
        connections.destroy();
        System.exit(0);
    }
}
