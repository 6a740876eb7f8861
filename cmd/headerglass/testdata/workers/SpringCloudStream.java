import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.function.Consumer;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;

/** Consumers with one retry and republishToDlq. See the type worker in workers_process_test.go. */
@EnableAutoConfiguration
public class SpringCloudStream {
    public static class Handler implements Consumer<String> {
        static Path fixed;

        @Override
        public void accept(String name) {
            if (!Files.exists(fixed)) {
                System.out.println("report: " + name + " failed");
                throw new IllegalStateException(name.startsWith("{") ? "cannot handle " + name : "order 4711 not found");
            }
            System.out.println("report: " + name + " succeeded");
        }
    }

    public static void main(String[] args) {
        Handler.fixed = Path.of(args[1]);
        var properties = new HashMap<String, Object>();
        var functions = new ArrayList<String>();
        for (int i = 2; i < args.length; i++) {
            String[] parts = args[i].split(":", -1);
            String name = parts[0], function = "handler" + i;
            functions.add(function);
            String binding = "spring.cloud.stream.bindings." + function + "-in-0.";
            properties.put(binding + "destination", name);
            properties.put(binding + "group", "work");
            properties.put(binding + "consumer.max-attempts", 2);
            properties.put(binding + "consumer.back-off-initial-interval", 1);
            String rabbit = "spring.cloud.stream.rabbit.bindings." + function + "-in-0.consumer.";
            properties.put(rabbit + "auto-bind-dlq", true);
            properties.put(rabbit + "republish-to-dlq", true);
            properties.put(rabbit + "dead-letter-queue-name", name + ".dlq");
            properties.put(rabbit + "dead-letter-exchange", name + ".dlx");
            properties.put(rabbit + "dead-letter-exchange-type", parts[1]);
            if (!parts[2].isEmpty()) {
                properties.put(rabbit + "dead-letter-routing-key", parts[2]);
            }
        }
        properties.put("spring.cloud.function.definition", String.join(";", functions));
        properties.put("spring.rabbitmq.addresses", args[0]);
        properties.put("logging.level.root", "warn");
        properties.put("logging.level.org.springframework.integration.handler.LoggingHandler", "off");
        ApplicationContextInitializer<GenericApplicationContext> handlers =
            context -> functions.forEach(function -> context.registerBean(function, Handler.class, Handler::new));
        try (var context = new SpringApplicationBuilder(SpringCloudStream.class).properties(properties).initializers(handlers).run()) {
            var template = context.getBean(RabbitTemplate.class);
            System.out.println("report: ready");
            new BufferedReader(new InputStreamReader(System.in)).lines()
                .map(line -> line.split(" ")[0])
                .forEach(name -> template.convertAndSend(name, "order.created", name));
        }
        System.exit(0);
    }
}
