package example.outbox;

import java.util.UUID;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Relays its outbox. With {@code --place}, it also places orders until it is killed. */
@SpringBootApplication
public class OutboxApplication {
    public static void main(String[] args) {
        SpringApplication.run(OutboxApplication.class, args);
    }

    @Bean
    ApplicationRunner customers(Orders orders) {
        return arguments -> {
            while (arguments.containsOption("place")) {
                orders.place(UUID.randomUUID());
            }
        };
    }
}
