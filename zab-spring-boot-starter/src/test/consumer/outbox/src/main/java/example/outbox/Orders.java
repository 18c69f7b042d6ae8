package example.outbox;

import io.zab.spring.ZabScheduled;
import io.zab.spring.ZabTemplate;
import java.time.Duration;
import java.util.UUID;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;

@Service
public class Orders {
    public record Placed(UUID id) {}

    private final JdbcTemplate database;
    private final ApplicationEventPublisher events;
    private final IncompleteEventPublications outbox;
    private final ZabTemplate template;

    @Value("${outbox.retry:1m}")
    private Duration retry;

    Orders(
            JdbcTemplate database,
            ApplicationEventPublisher events,
            IncompleteEventPublications outbox,
            ZabTemplate template) {
        this.database = database;
        this.events = events;
        this.outbox = outbox;
        this.template = template;
    }

    @Transactional
    public void place(UUID id) {
        database.update("insert into orders values(?)", id);
        events.publishEvent(new Placed(id));
    }

    @Async
    @TransactionalEventListener(id = "orders-to-zab")
    public void relay(Placed event) {
        template.send("placed", event);
    }

    @ZabScheduled(fixedDelay = "${outbox.retry:1m}")
    public void resubmit() {
        outbox.resubmitIncompletePublicationsOlderThan(retry);
    }
}
