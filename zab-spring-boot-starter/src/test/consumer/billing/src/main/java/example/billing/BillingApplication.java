package example.billing;

import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** A web application with Actuator, Spring Integration and ShedLock. */
@SpringBootApplication
@EnableSchedulerLock(defaultLockAtMostFor = "1h")
public class BillingApplication {
    public static void main(String[] args) {
        SpringApplication.run(BillingApplication.class, args);
    }
}
