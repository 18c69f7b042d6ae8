package example.operated;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Has zab-http beside a web server, Actuator and a Prometheus registry of its own. */
@SpringBootApplication
public class OperatedApplication {
    public static void main(String[] args) {
        SpringApplication.run(OperatedApplication.class, args);
    }
}
