package example.billing;

import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Uses ShedLock without a provider of its own. A request takes the place of the scheduler. */
@RestController
class ReminderController {
    @PostMapping("/reminders")
    @SchedulerLock(name = "reminders", lockAtLeastFor = "30m")
    public void send() {
        System.out.println("Sending the reminders");
    }
}
