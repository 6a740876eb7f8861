package shop;

import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.LocalDate;
import java.util.Optional;
import java.util.UUID;
import org.springframework.amqp.core.MessageBuilder;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.adapter.MessageListenerAdapter;
import org.springframework.amqp.rabbit.retry.RepublishMessageRecoverer;
import org.springframework.amqp.support.converter.JacksonJsonMessageConverter;
import org.springframework.http.HttpStatus;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;

/**
 * Fails COUNT messages of the queue "work" with ten defects, and republishes them to the queue "dead". The header
 * "defect" of each has the truth. Its arguments are the broker's URL and COUNT.
 */
public class SpringDefects {
    public enum Method { CARD, INVOICE }

    public record Order(int defect, Method method, String customer, String email, String due) {}

    public static class Orders {
        int closedPort;

        public void handleMessage(Order order) throws Exception {
            switch (order.defect()) {
                case 2 -> customer(order);
                case 3 -> warehouse(order);
                case 4 -> throw new IllegalArgumentException("Invalid recipient " + order.email());
                case 5, 6 -> rates(order);
                case 7 -> LocalDate.parse(order.due());
                case 8 -> new BigDecimal(order.customer().length()).divide(new BigDecimal(7));
                default -> store(order);
            }
        }

        void customer(Order order) { Optional.empty().orElseThrow(); }

        void warehouse(Order order) { Optional.empty().orElseThrow(); }

        void rates(Order order) {
            String text = "on GET request for \"https://rates.example.org/v1/" + order.customer() + "\": {\"id\":\"" + UUID.randomUUID() + "\"}";
            if (order.defect() == 5) {
                throw HttpClientErrorException.create("429 Too Many Requests " + text, HttpStatus.TOO_MANY_REQUESTS, "", null, null, null);
            }
            throw HttpServerErrorException.create("500 Internal Server Error " + text, HttpStatus.INTERNAL_SERVER_ERROR, "", null, null, null);
        }

        void store(Order order) {
            try {
                new Socket(InetAddress.getLoopbackAddress(), closedPort).close();
            } catch (Exception e) {
                throw new IllegalStateException("Could not store the order of '" + order.customer() + "'", e);
            }
        }
    }

    public static void main(String[] args) throws Exception {
        int count = Integer.parseInt(args[1]);
        var connections = new CachingConnectionFactory(new URI(args[0]));
        var template = new RabbitTemplate(connections);
        var orders = new Orders();
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            orders.closedPort = free.getLocalPort();
        }
        var container = new SimpleMessageListenerContainer(connections);
        container.setQueueNames("work");
        container.setAdviceChain(RetryInterceptorBuilder.stateless().maxRetries(0)
            .recoverer(new RepublishMessageRecoverer(template, "", "dead").includeStackTrace(true)).build());
        var json = new JacksonJsonMessageConverter("*");
        json.setBeanClassLoader(Order.class.getClassLoader());
        container.setMessageListener(new MessageListenerAdapter(orders, json));
        container.start();
        String[] names = {"ada", "grace", "edsger", "barbara", "ken", "radia"}, methods = {"PAYPAL", "CRYPTO", "Voucher"};
        for (int i = 0; i < count; i++) {
            int defect = i % 10;
            String name = names[i / 10 % names.length];
            String body = "{\"defect\":%d,\"method\":\"%s\",\"customer\":\"%s\",\"email\":\"%s.%d@example.org\",\"due\":\"%d.12.2026\"}"
                .formatted(defect, defect == 0 ? methods[i / 10 % methods.length] : "CARD", defect == 8 ? "ken" : name, name, i, 10 + i % 19);
            if (defect == 1) {
                body = body.substring(0, body.length() - 3 - i / 10 % 7);
            }
            template.send("work", MessageBuilder.withBody(body.getBytes()).setContentType("application/json")
                .setHeader("__TypeId__", Order.class.getName()).setHeader("defect", defect).build());
        }
        while (new RabbitAdmin(connections).getQueueInfo("dead").getMessageCount() < count) {
            Thread.sleep(100);
        }
        container.stop();
        connections.destroy();
        System.exit(0);
    }
}
