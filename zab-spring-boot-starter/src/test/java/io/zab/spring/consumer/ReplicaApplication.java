package io.zab.spring.consumer;

import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.recipes.job.JobRun;
import io.zab.spring.ShedLockAutoConfiguration;
import io.zab.spring.ZabAutoConfiguration;
import io.zab.spring.ZabListener;
import io.zab.spring.ZabScheduled;
import io.zab.spring.ZabTemplate;
import io.zab.spring.consumer.JournalEntry.Kind;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import tools.jackson.databind.json.JsonMapper;

/** The code of both services in {@link StatelessServicesTest}, so they use the same names. */
@ImportAutoConfiguration({
    ZabAutoConfiguration.class,
    ShedLockAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class
})
@EnableScheduling
class ReplicaApplication {
    private static final Duration WORK = Duration.ofMillis(200);
    private static final Duration LOCK_AT_MOST = Duration.ofSeconds(4);

    record Order(String id, String text) {}

    public static void main(String[] args) {
        SpringApplication.run(new Class<?>[] {ReplicaApplication.class, Tasks.class}, args);
    }

    @Bean
    JsonMapper mapper() {
        return new JsonMapper();
    }

    static class Tasks {
        private final Zab zab;
        private final ZabTemplate template;
        private final LockProvider shedLock;
        private final String service;

        Tasks(Zab zab, ZabTemplate template, LockProvider shedLock, @Value("${zab.namespace}") String service) {
            this.zab = zab;
            this.template = template;
            this.shedLock = shedLock;
            this.service = service;
        }

        @ZabScheduled(fixedRate = "500ms")
        void report(JobRun run) {
            record(Kind.OCCURRENCE, run.scheduledTime().toString());
            work(Kind.RUN, run.token(), run::isValid);
        }

        /** The work comes first, so a kill usually interrupts a delivery that has not been recorded. */
        @ZabListener(value = "orders", concurrency = "4")
        void receive(Order order) {
            LockSupport.parkNanos(WORK.toNanos());
            record(Kind.RECEIVED, order.id());
        }

        @Scheduled(fixedDelay = 400)
        void send() {
            send(template, service);
            if (service.equals("billing")) {
                send(template.inNamespace("shipping"), "shipping");
            }
        }

        private void send(ZabTemplate target, String addressee) {
            String id = addressee + "/" + UUID.randomUUID();
            target.send("orders", new Order(id, "x".repeat(2_000)));
            record(Kind.SENT, id);
        }

        @Scheduled(fixedDelay = 50)
        void lock() throws InterruptedException {
            try (Hold hold = zab.lock("stock").acquireBlocking()) {
                work(Kind.LOCK, hold.token(), hold::isValid);
            }
        }

        @Scheduled(fixedDelay = 300)
        void shedLock() {
            long safeUntil = System.nanoTime() + LOCK_AT_MOST.toNanos() / 2;
            shedLock.lock(new LockConfiguration(Instant.now(), "sweep", LOCK_AT_MOST, Duration.ZERO))
                    .ifPresent(lock -> {
                        work(Kind.SHEDLOCK, 0, () -> System.nanoTime() - safeUntil < 0);
                        lock.unlock();
                    });
        }

        /** Validity is checked after the clock is read, so a pause cannot extend the recorded interval. */
        private void work(Kind kind, long token, BooleanSupplier valid) {
            long from = System.nanoTime();
            LockSupport.parkNanos(WORK.toNanos());
            long until = System.nanoTime();
            if (valid.getAsBoolean()) {
                record(kind, "" + token, from, until);
            }
        }

        private void record(Kind kind, String value) {
            long now = System.nanoTime();
            record(kind, value, now, now);
        }

        private void record(Kind kind, String value, long from, long until) {
            new JournalEntry(service, ProcessHandle.current().pid(), kind, value, from, until)
                    .appendTo(Path.of("journal"));
        }
    }
}
