package io.zab.recipes.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Codec;
import io.zab.concurrent.LogQueue;
import io.zab.recipes.Coordination;
import io.zab.recipes.election.Candidacy;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Tag("long")
@Timeout(120)
class IgnoredInterruptTest {
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Semaphore begun = new Semaphore(0);
    private final Semaphore flooded = new Semaphore(0);
    private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("after its interrupt")) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    private void ignoreInterrupts() {
        begun.release();
        mayReturn.join();
    }

    @Test
    void onlyTasksAndHandlersThatOutlastTheirInterruptAreReportedWithTheirStacks() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(Coordination.class);
        Level before = logger.getLevel();
        logger.setLevel(Level.WARN);
        appender.start();
        logger.addAppender(appender);
        try (TestCluster<Coordination> cluster = TestCluster.start(1, builder -> {
            Coordination created = Coordination.create();
            builder.mount(created.mount());
            return created;
        })) {
            Coordination zab = cluster.get(1);
            WorkQueue<String> queue = zab.queue("mail", Codec.strings());
            queue.offer("message").get();
            queue.consume(1, _ -> ignoreInterrupts());
            zab.job("report", Schedule.fixedDelay(Duration.ofDays(1))).run(_ -> ignoreInterrupts());
            zab.election("lost").run(_ -> ignoreInterrupts());
            zab.election("obedient").run(_ -> {
                begun.release();
                mayReturn.get();
            });
            begun.acquire(4);
            RecipeProcess process = Engine.of(zab).process();

            process.runLocked(() -> process.session().abandon("the test ended it"));
            begun.acquire(); // The obedient task leads again.
            Candidacy closed = zab.election("closed").run(_ -> ignoreInterrupts());
            begun.acquire();
            closed.close();

            // These are interrupted last, and exceed the limit of warnings.
            WorkQueue<String> flood = zab.queue("flood", Codec.strings());
            for (int i = 0; i < 20; i++) {
                flood.offer("message").get();
            }
            flood.consume(20, ConsumerOptions.defaults().handlerTimeout(Duration.ofSeconds(1)), _ -> {
                try {
                    mayReturn.get();
                } catch (InterruptedException _) {
                    flooded.release();
                    ignoreInterrupts();
                }
            });
            flooded.acquire(20);

            Semaphore due = new Semaphore(0);
            long limit = TimeUnit.SECONDS.toNanos(CallbackPool.CHECKS_MAX + 1);
            process.runLocked(() -> process.scheduler().after(limit, due::release));
            due.acquire();
            mayReturn.complete(null);
            LogQueue.SHARED.flush(Duration.ofMinutes(1));
            assertThat(warnings)
                    .hasSize(IgnoredInterrupts.WARNINGS_PER_LIMIT)
                    .allMatch(line -> line.contains("Test.ignoreInterrupts"));
            assertThat(String.join("", warnings)).contains("\"mail\"", "\"report\"", "\"lost\"", "\"closed\"");
        } finally {
            mayReturn.complete(null);
            logger.setLevel(before);
            logger.detachAppender(appender);
        }
    }
}
