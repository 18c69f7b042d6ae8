package io.zab.spring;

import static io.zab.spring.Contexts.DEADLINE;
import static io.zab.spring.Contexts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.embedded.TestServer;
import io.zab.embedded.Zab;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.spring.ZabTemplate.Outcome;
import io.zab.spring.internal.send.SendBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Cancels and reschedules with {@link ZabTemplate}, inside and outside transactions. */
@Tag("integration")
@Timeout(180)
class CancelAndRescheduleTest {
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path directory;

    private final EmbeddedDatabase source = new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    private final DataSourceTransactionManager manager = new DataSourceTransactionManager(source);
    private ZabTemplate template;
    private SendBuffer buffer;
    private WorkQueue<String> queue;

    @AfterEach
    void closeDatabase() {
        source.shutdown();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callOutsideATransactionReportsItsOutcome(boolean client) {
        run(client, () -> {
            Order order = new Order(1042);
            Instant due = Instant.now().plus(DAY);
            String key = "order-" + order.id();
            template.send("reminders", order, OfferOptions.defaults().key(key).deliverAt(due));
            template.reschedule("reminders", key, due.plus(Duration.ofDays(2)));
            template.cancel("reminders", key);

            assertThat(template.cancel("reminders", key)).isEqualTo(Outcome.NOT_WAITING);
            assertThat(template.reschedule("reminders", key, DAY)).isEqualTo(Outcome.NOT_WAITING);

            send(key, "old", DAY);
            template.cancel("reminders", key);
            template.send("reminders", order, OfferOptions.defaults().key(key));
            assertThat(drain()).containsExactly("{\"id\":1042}");

            send("a", "cancelled", DAY);
            send("b", "moved", DAY);
            assertThat(template.cancel("reminders", "a")).isEqualTo(Outcome.APPLIED);
            assertThat(template.reschedule("reminders", "b", Duration.ZERO)).isEqualTo(Outcome.APPLIED);
            assertThat(drain()).containsExactly("moved");
            assertThat(queue.stats().get().delayed()).isZero();
        });
    }

    record Order(int id) {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeTakesEffectAtTheCommitAndNotAfterARollback(boolean client) {
        run(client, () -> {
            send("a", "a", DAY);
            send("b", "b", DAY);
            rollBack(TransactionDefinition.PROPAGATION_REQUIRED, () -> {
                template.cancel("reminders", "a");
                template.reschedule("reminders", "b", Duration.ZERO);
            });

            commit(() -> {
                assertThat(template.reschedule("reminders", "a", Duration.ZERO)).isEqualTo(Outcome.DEFERRED);
                rollBack(TransactionDefinition.PROPAGATION_NESTED, () -> template.cancel("reminders", "a"));
                assertThat(template.cancel("reminders", "b")).isEqualTo(Outcome.DEFERRED);
                assertThat(queue.stats().join().delayed()).isEqualTo(2);
            });

            assertThat(drain()).containsExactly("a");
            assertThat(queue.stats().get().delayed()).isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionReplacesManyMessagesInOrder(boolean client) {
        List<String> keys = IntStream.range(0, 1_000).mapToObj(i -> "key-" + i).toList();
        run(client, () -> {
            commit(() -> keys.forEach(key -> send(key, "old", DAY)));

            commit(() -> keys.forEach(key -> {
                template.cancel("reminders", key);
                send(key, key, Duration.ZERO);
            }));

            await("the buffer is empty", () -> buffer.pending() == 0);
            assertThat(queue.stats().get().delayed()).isZero();
            assertThat(drain()).isEqualTo(keys);
        });
    }

    @Test
    void waitingConsumerSeesNoMessageThatItsOwnTransactionChanged() {
        run(false, () -> {
            var take = queue.take(DEADLINE, DEADLINE);
            commit(() -> {
                send("a", "cancelled", Duration.ZERO);
                template.cancel("reminders", "a");
                send("b", "moved", Duration.ZERO);
                template.reschedule("reminders", "b", Duration.ZERO);
                template.reschedule("reminders", "b", Instant.now().plus(DAY));
                send("a", "last", Duration.ZERO);
            });

            assertThat(take.get().orElseThrow().value()).isEqualTo("last");
            assertThat(queue.stats().get().delayed()).isEqualTo(1);
            assertThat(drain()).isEmpty();
        });
    }

    @Test
    void changeInACallbackFollowsTheTransactionsSend() {
        run(false, () -> {
            commit(() -> {
                send("a", "a", DAY);
                afterCommit(() -> template.reschedule("reminders", "a", Duration.ZERO));
                send("b", "b", DAY);
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        template.cancel("reminders", "b");
                    }
                });
            });

            assertThat(drain()).containsExactly("a");
            assertThat(queue.stats().get().delayed()).isZero();
        });
    }

    @Test
    void changeWaitsForItsMessageAtAFullQueueAndAnotherCancelPassesThem() {
        run(Contexts.standalone(directory).withPropertyValues("zab.queues.reminders.max-messages=1"), () -> {
            send("blocker", "blocker", DAY);
            commit(() -> afterCommit(() -> send("a", "a", DAY)));
            commit(() -> template.reschedule("reminders", "a", Duration.ZERO));
            assertThat(buffer.pending()).isEqualTo(2);

            commit(() -> template.cancel("reminders", "blocker"));

            await("the buffer is empty", () -> buffer.pending() == 0);
            assertThat(drain()).containsExactly("a");
        });
    }

    @Test
    void sendOutsideATransactionDoesNotOvertakeABufferedCancel() {
        var application = Contexts.standalone(directory)
                .withPropertyValues("zab.queues.reminders.max-messages=1", "zab.propose-timeout=5s");
        run(application, () -> {
            send("blocker", "blocker", DAY);
            commit(() -> afterCommit(() -> send("a", "old", DAY)));
            commit(() -> template.cancel("reminders", "a"));

            assertThatThrownBy(() -> send("a", "new", Duration.ZERO))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("same key");

            var waiting = CompletableFuture.runAsync(() -> send("a", "new", Duration.ZERO));
            template.cancel("reminders", "blocker");
            waiting.get();
            assertThat(drain()).containsExactly("new");
        });
    }

    @Test
    void changeFailsAtOnceWhileTheUpgradeOfOlderDataIsHeld() throws Exception {
        run(Contexts.heldAt("0.5.0", directory), () -> {
            assertThatThrownBy(() -> template.cancel("reminders", "a"))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("finish-upgrade");
            assertThatThrownBy(() -> commit(() -> afterCommit(() -> template.cancel("reminders", "a"))))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("finish-upgrade");
        });
    }

    private void send(String key, String text, Duration delay) {
        template.send("reminders", text, OfferOptions.defaults().key(key).delay(delay), Codec.strings());
    }

    private List<String> drain() throws Exception {
        List<CompletableFuture<Delivery<String>>> takes = new ArrayList<>();
        for (int left = queue.stats().get().ready(); left > 0; left--) {
            takes.add(queue.take(DEADLINE, DEADLINE).thenApply(taken -> taken.orElseThrow()));
        }
        return takes.stream().map(take -> take.join().value()).toList();
    }

    private void commit(Runnable work) {
        new TransactionTemplate(manager).executeWithoutResult(_ -> work.run());
    }

    private void rollBack(int propagation, Runnable work) {
        TransactionTemplate transaction = new TransactionTemplate(manager);
        transaction.setPropagationBehavior(propagation);
        transaction.executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    private static void afterCommit(Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                work.run();
            }
        });
    }

    private void run(boolean client, Executable test) {
        try (TestServer server = client ? TestServer.start() : null) {
            run(client ? Contexts.client(server, "shop") : Contexts.standalone(directory), test);
        }
    }

    private void run(ApplicationContextRunner application, Executable test) {
        application.withBean(JsonMapper.class, () -> new JsonMapper()).run(context -> {
            template = context.getBean(ZabTemplate.class);
            buffer = context.getBean(SendBuffer.class);
            queue = context.getBean(Zab.class).queue("reminders", Codec.strings(), QueueOptions.inherited());
            test.execute();
        });
    }
}
