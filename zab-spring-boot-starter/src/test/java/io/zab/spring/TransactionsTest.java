package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.OfferOptions;
import io.zab.spring.AnnotatedMethodsTest.Events;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** Uses jobs, listeners and {@link ZabTemplate} in the transactions of a database. */
@Tag("integration")
class TransactionsTest {
    @TempDir
    Path directory;

    private final Events events = new Events();
    private final EmbeddedDatabase source = new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    private final JdbcTemplate database = new JdbcTemplate(source);
    private final DataSourceTransactionManager manager = new DataSourceTransactionManager(source);

    @BeforeEach
    void createTables() {
        database.execute("create table work(step varchar); create table outbox(id uuid primary key)");
    }

    @AfterEach
    void closeDatabase() {
        source.shutdown();
    }

    @EnableTransactionManagement
    static class Advice {}

    public class Unfinished {
        @Transactional
        @ZabScheduled(fixedDelay = "1h")
        public void throwsTheInterrupt() throws InterruptedException {
            insert("half");
            events.add("started");
            new CountDownLatch(1).await();
        }

        @Transactional
        @ZabListener("queue")
        public void catchesTheInterrupt(String text) {
            try {
                throwsTheInterrupt();
            } catch (InterruptedException _) {
                commit(Propagation.REQUIRES_NEW, () -> insert("clean-up"));
            }
        }
    }

    @Test
    void interruptAtShutdownRollsBackOpenTransactionsButNotTheCleanUp() throws Exception {
        application()
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=0s")
                .withUserConfiguration(Advice.class)
                .withBean(Unfinished.class, () -> new Unfinished())
                .run(context -> {
                    context.getBean(ZabTemplate.class).send("queue", "text");
                    assertThat(List.of(events.next(), events.next())).containsOnly("started");
                });

        await(
                "all transactions have ended",
                () -> database.queryForList("select * from information_schema.sessions")
                                .size()
                        == 1);
        assertThat(steps()).containsExactly("clean-up");
    }

    @Test
    void retryAfterATimeoutCommitsOnTheSameThreadAlsoAfterItsOwnAck() {
        var thread = Executors.newSingleThreadExecutor();
        ConsumerOptions options = ConsumerOptions.defaults()
                .executor(thread)
                .handlerTimeout(Duration.ofSeconds(3))
                .backoff(Duration.ZERO, Duration.ZERO);
        application().run(context -> {
            context.getBean(ZabTemplate.class).send("queue", "text");
            context.getBean(Zab.class)
                    .queue("queue", Codec.bytes())
                    .consume(
                            1,
                            options,
                            delivery -> commit(Propagation.REQUIRED, () -> {
                                insert("attempt " + delivery.attempt());
                                if (delivery.attempt() == 1) {
                                    assertThatThrownBy(new CountDownLatch(1)::await)
                                            .isInstanceOf(InterruptedException.class);
                                } else {
                                    delivery.ack().join();
                                }
                            }));
            await("an attempt has committed", () -> !steps().isEmpty());
        });
        thread.shutdown();

        assertThat(steps()).containsExactly("attempt 2");
    }

    @Test
    void onlyCommittedMessagesAreOfferedAndNotBeforeTheCommit() {
        application().run(context -> {
            ZabTemplate template = context.getBean(ZabTemplate.class);
            rollBack(Propagation.REQUIRED, () -> {
                template.send("queue", "rolled back");
                commit(Propagation.REQUIRES_NEW, () -> template.send("queue", "inner"));
            });
            commit(Propagation.REQUIRED, () -> {
                rollBack(Propagation.NESTED, () -> template.send("queue", "first savepoint"));
                StringBuilder mutable = new StringBuilder("outer");
                template.send("queue", mutable);
                mutable.append(" changed");
                rollBack(Propagation.NESTED, () -> template.send("queue", "second savepoint"));
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        template.send("queue", "callback");
                    }
                });
                assertThat(drain(context, "queue")).containsExactly("inner");
            });

            assertThat(drain(context, "queue")).containsExactly("outer", "callback");
        });
    }

    @Test
    void failedOfferDoesNotSkipLaterCallbacksOfTheCommit() {
        application().run(context -> {
            CountDownLatch evicted = new CountDownLatch(1);
            Runnable work = () -> {
                context.getBean(ZabTemplate.class).send("queue", "text");
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCompletion() {
                        context.getBean(Zab.class).node().close();
                    }

                    @Override
                    public void afterCommit() {
                        evicted.countDown();
                    }
                });
            };

            assertThatThrownBy(() -> commit(Propagation.REQUIRED, work)).hasMessageContaining("has committed");
            assertThat(evicted.getCount()).isZero();
        });
    }

    @Test
    void interruptedThreadOffersALargeTransactionInOrder() {
        List<Integer> numbers = IntStream.range(0, 100).boxed().toList();
        application().run(context -> {
            commit(Propagation.REQUIRED, () -> {
                numbers.forEach(each -> context.getBean(ZabTemplate.class).send("queue", each));
                Thread.currentThread().interrupt();
            });

            assertThat(Thread.interrupted()).isTrue();
            assertThat(drain(context, "queue")).containsExactlyElementsOf(numbers);
        });
    }

    @Test
    void invalidMessageOrTakenNameRollsBack() {
        application().run(context -> {
            ZabTemplate template = context.getBean(ZabTemplate.class);
            context.getBean(Zab.class).counter("taken").addAndGet(1).get();
            Runnable tooLarge = () -> {
                insert("too large");
                template.send("queue", "x".repeat(Limits.VALUE_BYTES));
            };
            Runnable refused = () -> {
                insert("refused");
                template.send("queue", "neighbour");
                template.send("taken", "text");
            };

            assertThatThrownBy(() -> commit(Propagation.REQUIRED, tooLarge)).isInstanceOf(LimitExceededException.class);
            assertThatThrownBy(() -> commit(Propagation.REQUIRED, refused)).isInstanceOf(NameConflictException.class);
            assertThat(steps()).isEmpty();
            assertThat(drain(context, "queue")).isEmpty();
        });
    }

    record Outbox(JdbcTemplate database, ZabTemplate template) {
        @ZabScheduled(fixedDelay = "1s")
        void relay() {
            for (UUID id : database.queryForList("select id from outbox limit 1000", UUID.class)) {
                template.send("placed", id, OfferOptions.defaults().key(id.toString()));
                database.update("delete from outbox where id = ?", id);
            }
        }
    }

    public record Placed(UUID id) {}

    public class Shipping {
        @Transactional
        @ZabListener("placed")
        public void ship(Placed event) {
            if (database.update("insert into handled values(?) on conflict do nothing", event.id()) == 1) {
                database.update("insert into shipments values(?)", event.id());
            }
        }
    }

    @Test
    void listenerOfTheOutboxSkipsARepeatedMessage() {
        database.execute(
                "set mode PostgreSQL; create table handled(id uuid primary key); create table shipments(id uuid)");
        UUID repeated = UUID.randomUUID();
        UUID last = UUID.randomUUID();
        application()
                .withUserConfiguration(Advice.class)
                .withBean(Shipping.class, Shipping::new)
                .run(context -> {
                    for (UUID id : List.of(repeated, repeated, last)) {
                        context.getBean(ZabTemplate.class).send("placed", new Placed(id));
                    }
                    String shipped = "select id from shipments";
                    await(
                            "the last is shipped",
                            () -> database.queryForList(shipped, UUID.class).contains(last));
                    assertThat(database.queryForList(shipped, UUID.class)).containsExactlyInAnyOrder(repeated, last);
                });
    }

    @Test
    void outboxSendsARowOnceAlthoughItsRelayFailedBeforeTheDelete() {
        UUID id = UUID.randomUUID();
        database.update("insert into outbox values(?)", id);
        database.execute("create table blocker(id uuid references outbox); insert into blocker select id from outbox");
        ApplicationContextRunner relay =
                application().withBean(JdbcTemplate.class, () -> database).withBean(Outbox.class);
        relay.run(context -> await(
                "it is sent",
                () -> !context.getBean(Zab.class).overview().queues().isEmpty()));
        database.execute("drop table blocker");

        relay.run(context -> {
            await(
                    "it is deleted",
                    () -> database.queryForList("select * from outbox").isEmpty());
            assertThat(drain(context, "placed")).containsExactly(id.toString());
        });
    }

    private static List<Object> drain(ApplicationContext context, String name) {
        var queue = context.getBean(Zab.class)
                .queue(name, context.getBean(JsonCodecs.class).of(Object.class));
        return IntStream.range(0, queue.stats().join().ready())
                .mapToObj(_ -> queue.take(Contexts.DEADLINE, Contexts.DEADLINE)
                        .join()
                        .orElseThrow()
                        .value())
                .toList();
    }

    private void insert(String step) {
        database.update("insert into work values(?)", step);
    }

    private List<String> steps() {
        return database.queryForList("select step from work", String.class);
    }

    private void commit(Propagation propagation, Runnable work) {
        transaction(propagation).executeWithoutResult(_ -> work.run());
    }

    private void rollBack(Propagation propagation, Runnable work) {
        transaction(propagation).executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    private TransactionTemplate transaction(Propagation propagation) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehavior(propagation.value());
        return template;
    }

    private ApplicationContextRunner application() {
        return Contexts.standalone(directory)
                .withBean(JsonMapper.class, () -> new JsonMapper())
                .withBean(DataSourceTransactionManager.class, () -> manager);
    }
}
