package example.minimal;

import io.zab.DeadlinePassedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.SessionLostException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Has only the starter: no web server, Actuator, Micrometer or Spring Integration. */
@SpringBootApplication
public class MinimalApplication {
    MinimalApplication(Coordination zab) throws InterruptedException {
        while (true) {
            try (Hold hold = zab.lock("migration").acquireBlocking()) {
                System.out.println("Migrated with token " + hold.token());
                return;
            } catch (DeadlinePassedException | SessionLostException e) {
                System.out.println("Trying again: " + e.getMessage());
            }
        }
    }

    public static void main(String[] args) {
        SpringApplication.run(MinimalApplication.class, args).close();
    }
}
