package io.zab.spring;

import static io.zab.spring.Contexts.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.Codec;
import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OverloadedException;
import io.zab.Role;
import io.zab.embedded.Zab;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.spring.internal.send.SendBuffer;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.modulith.events.support.CompletionRegisteringAdvisor;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

/** A transaction either rolls back, or has its messages stored once and in order. */
@Tag("integration")
class CommittedMessagesTest {
    @TempDir
    Path directory;

    private final EmbeddedDatabase source = new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    private final JdbcTemplate database = new JdbcTemplate(source);
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final Queue<Integer> received = new LinkedBlockingQueue<>();
    private Zab zab;
    private ZabTemplate template;
    private SendBuffer buffer;

    @BeforeEach
    void createTable() {
        database.execute("create table commits(id int)");
    }

    @AfterEach
    void closeDatabase() {
        source.shutdown();
    }

    @Test
    void transactionThatDoesNotFitAQueueWithoutConsumerRollsBack() {
        run(application(), () -> {
            createQueue(3);
            assertRollsBack(LimitExceededException.class, () -> send(1, 4));
            commit(() -> send(1, 3));
            assertRollsBack(LimitExceededException.class, () -> send(3, 4));
            assertReceives(3);
        });
    }

    @Test
    void sendRollsBackAtOnceWhileTheUpgradeOfOlderDataIsHeld() throws Exception {
        var application = Contexts.heldAt("0.2.0", directory).withBean(JsonMapper.class, () -> new JsonMapper());

        run(
                application,
                () -> assertThat(CompletableFuture.runAsync(() -> commit(() -> template.send("orders", 0))))
                        .failsWithin(Contexts.DEADLINE)
                        .withThrowableThat()
                        .withCauseInstanceOf(NotAppliedException.class)
                        .withMessageContaining("zab finish-upgrade"));
    }

    @Test
    void committingTransactionHoldsItsCapacityUntilItEnds() {
        run(application(), () -> {
            createQueue(4);
            assertRollsBack(ArithmeticException.class, () -> {
                send(1, 3);
                register(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        assertThat(CompletableFuture.runAsync(() -> commit(() -> send(3, 5))))
                                .failsWithin(Contexts.DEADLINE)
                                .withThrowableThat()
                                .withCauseInstanceOf(LimitExceededException.class);
                        throw new ArithmeticException();
                    }
                });
            });
            commit(() -> send(1, 3));
            commit(() -> send(3, 4));
            assertReceives(4);
        });
    }

    @Test
    void sendsFromCallbacksOfTheCommitWaitForAFullQueueAndSpareOtherQueues() {
        run(application(), () -> {
            createQueue(1);
            commit(() -> register(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    send(1, 2);
                }

                @Override
                public void afterCommit() {
                    send(2, 3);
                }
            }));
            commit(() -> register(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    send(3, 5);
                }
            }));
            commit(() -> template.send("other", 0));

            assertThat(zab.queue("other", Codec.bytes()).stats().get().ready()).isOne();
            assertThat(meters.get("zab.template.pending").gauge().value()).isEqualTo(4);
            assertReceives(5);
        });
    }

    @Test
    void callbackUsesTheBufferAlsoAfterATransactionOfItsOwn() {
        var inner = new TransactionTemplate(new DataSourceTransactionManager(source));
        inner.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
        run(application(), () -> {
            createQueue(1);
            commit(() -> register(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    inner.executeWithoutResult(_ -> database.update("insert into commits values(2)"));
                    send(1, 2);
                }
            }));

            assertThat(buffer.pending()).isOne();
            assertReceives(2);
        });
    }

    @Test
    void overloadedNodeStoresEveryMessageInOrder() {
        run(application("zab.outstanding-max.requests=4", "zab.outstanding-max.size=4MB"), () -> {
            commit(() -> send(0, 200));
            await(
                    "all are stored",
                    () -> meters.get("zab.template.pending").gauge().value() == 0);
            assertReceives(200);
        });
    }

    @Test
    void shutdownStoresTheMessagesThatWaitForAFullQueue() {
        run(application(), () -> {
            createQueue(2);
            assertThat(orders().takeBlocking(Contexts.DEADLINE, Contexts.DEADLINE))
                    .isPresent();
            commit(() -> send(1, 20));
        });
        run(application(), () -> {
            await("the lease has ended", () -> orders().stats().get().leased() == 0);
            assertReceives(20);
        });
    }

    @Test
    void stoppedNodeCountsWhatItGivesUpAndRefusesLaterTransactions() {
        run(application(), () -> {
            createQueue(2);
            assertThat(orders().takeBlocking(Contexts.DEADLINE, Contexts.DEADLINE))
                    .isPresent();
            commit(() -> send(1, 5));
            zab.node().close();

            await(
                    "they are counted",
                    () -> meters.get("zab.template.dropped").functionCounter().count() == 3);
            assertRollsBack(NodeClosedException.class, () -> template.send("other", 0));
        });
    }

    @Test
    void fullBufferRollsBackAndEveryOutcomeFreesItsMemory() {
        run(application("zab.template.buffer-max=4KB"), () -> {
            assertRollsBack(OverloadedException.class, () -> send(0, 100));
            commit(() -> send(0, 10));
            commit(() -> send(10, 20));
            assertReceives(20);
        });
    }

    @Test
    void commitsWaitForStorageAgainOnceTheQueueHasCapacity() {
        run(application("zab.queues.orders.max-bytes=60000B"), () -> {
            template.send("orders", "x".repeat(59_989));
            var large =
                    orders().takeBlocking(Contexts.DEADLINE, Contexts.DEADLINE).orElseThrow();
            commit(() -> send(0, 3000));
            commit(() -> {
                send(3000, 3001);
                large.ack().join();
                assertThatCode(() -> await("the buffer drains", () -> buffer.pending() < 2990))
                        .doesNotThrowAnyException();
            });

            assertThat(buffer.pending()).isZero();
        });
    }

    @Test
    void commitWithUnknownOutcomeCountsItsMessagesAndFreesTheirMemory() {
        @SuppressWarnings("serial")
        var failing = new DataSourceTransactionManager(source) {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                throw new TransactionSystemException("The connection broke");
            }
        };
        run(application("zab.template.buffer-max=4KB"), () -> {
            assertThatThrownBy(() -> new TransactionTemplate(failing).executeWithoutResult(_ -> send(10, 20)))
                    .isInstanceOf(TransactionSystemException.class);

            assertThat(buffer.dropped()).isEqualTo(10);
            commit(() -> send(0, 10));
            assertReceives(10);
        });
    }

    @Test
    @Tag("long")
    void commitInAModulithListenerFailsWhileItsMessagesAreOnlyInMemory() {
        run(application("zab.propose-timeout=5s"), () -> {
            createQueue(3);
            assertThat(orders().takeBlocking(Contexts.DEADLINE, Contexts.DEADLINE))
                    .isPresent();
            CompletionRegisteringAdvisor.invoke(() -> commit(() -> send(1, 2)));

            assertThatThrownBy(() -> CompletionRegisteringAdvisor.invoke(() -> commit(() -> send(2, 4))))
                    .hasMessageContaining("not stored yet");
            assertThat(buffer.pending()).isOne();
        });
    }

    @Test
    void shutdownWithoutQuorumCountsWhatItGivesUp() {
        var alone = member(new InMemoryNetwork(), 1)
                .withPropertyValues("zab.propose-timeout=200ms", "spring.lifecycle.timeout-per-shutdown-phase=0s");
        run(alone, () -> {
            commit(() -> register(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    send(0, 3);
                }
            }));
            assertThat(buffer.pending()).isEqualTo(3);
        });

        assertThat(buffer.dropped()).isEqualTo(3);
    }

    @Test
    void propertiesBoundMessagesBytesAndKeys() {
        var foreign = TestPropertyValues.of(Map.of("zab.queues.[mail:orders].max-messages", "1"));
        var application = application("zab.queues.orders.max-keys=1", "zab.queues.orders.max-bytes=10B");
        run(application.withInitializer(foreign::applyTo), () -> {
            OfferOptions once = OfferOptions.defaults().key("a").deliverAt(Instant.EPOCH);
            commit(() -> template.send("orders", 0, once));
            commit(() -> template.send("orders", 0, once));
            assertRollsBack(LimitExceededException.class, () -> template.send("orders", 1, once.key("b")));
            assertRollsBack(LimitExceededException.class, () -> template.send("orders", "x".repeat(10)));
            template.inNamespace("mail").send("orders", 0);
            assertThatThrownBy(() -> template.inNamespace("mail").send("orders", 1))
                    .isInstanceOf(LimitExceededException.class);
            assertReceives(1);
        });
        application("zab.queues.orders.max-messages=0")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("zab.queues.orders"));
    }

    static class Listener {
        @ZabListener("orders")
        void handle(Integer order) {}
    }

    @Test
    void listenerCreatesItsQueueWithTheConfiguredBounds() {
        run(application("zab.queues.orders.max-bytes=1B").withBean(Listener.class), () -> {
            await("the queue exists", () -> !zab.overview().queues().isEmpty());
            assertThatThrownBy(orders().offer("10")::get).hasCauseInstanceOf(LimitExceededException.class);
        });
    }

    @Test
    @Tag("long")
    void offersInFlightAtAnOutageAreStoredOnceAndLaterTransactionsRollBack() {
        InMemoryNetwork network = new InMemoryNetwork();
        member(network, 1)
                .run(first -> member(network, 2).run(second -> {
                    use(first);
                    await(
                            "the cluster serves",
                            () -> catchThrowable(() ->
                                            zab.counter("probe").addAndGet(1).get())
                                    == null);
                    use(zab.node().status().role() == Role.LEADING ? first : second);
                    commit(() -> {
                        send(0, 300);
                        network.cut(1, 2);
                    });
                    await(
                            "the outage is reported",
                            () -> catchThrowable(() -> commit(() -> template.send("probes", 0))) != null);
                    assertRollsBack(DeadlinePassedException.class, () -> send(300, 301));

                    network.heal();
                    assertReceives(300);
                }));
    }

    @Test
    @Tag("long")
    void transactionLargerThanTheDefaultBoundIsDeliveredOnce() {
        run(application(), () -> {
            send(0, 1);
            var held = orders().takeBlocking(Duration.ofHours(1), Contexts.DEADLINE)
                    .orElseThrow();
            commit(() -> send(1, 120_000));
            held.nack(Duration.ZERO).get();

            orders().consume(256, delivery -> received.add(Integer.valueOf(delivery.value())));
            for (int part = 1; part <= 12; part++) {
                int count = part * 10_000;
                await(count + " have arrived", () -> received.size() >= count);
            }
            assertThat(received.stream().sorted().toList()).isEqualTo(numbers(120_000));
        });
    }

    /** Creates the queue with message 0. */
    private void createQueue(int maxMessages) {
        zab.queue("orders", Codec.strings(), QueueOptions.defaults().maxMessages(maxMessages))
                .offer("0")
                .join();
    }

    private WorkQueue<String> orders() {
        return zab.queue("orders", Codec.strings(), QueueOptions.inherited());
    }

    private void send(int from, int to) {
        IntStream.range(from, to).forEach(each -> template.send("orders", each));
    }

    private void assertReceives(int count) throws Exception {
        var consumer = orders().consume(1, delivery -> received.add(Integer.valueOf(delivery.value())));
        await("all have arrived", () -> received.size() >= count);
        consumer.close();
        assertThat(received).containsExactlyElementsOf(numbers(count));
        assertThat(orders().stats().get().ready()).isZero();
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private void assertRollsBack(Class<?> failure, Runnable work) {
        database.update("delete from commits");
        assertThatThrownBy(() -> commit(work)).isInstanceOf(failure);
        assertThat(database.queryForList("select * from commits")).isEmpty();
    }

    private void commit(Runnable work) {
        new TransactionTemplate(new DataSourceTransactionManager(source)).executeWithoutResult(_ -> {
            database.update("insert into commits values(1)");
            work.run();
        });
    }

    private static void register(TransactionSynchronization callbacks) {
        TransactionSynchronizationManager.registerSynchronization(callbacks);
    }

    private void run(ApplicationContextRunner application, Executable test) {
        application.run(context -> {
            use(context);
            context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(meters));
            test.execute();
        });
    }

    private void use(ApplicationContext context) {
        zab = context.getBean(Zab.class);
        template = context.getBean(ZabTemplate.class);
        buffer = context.getBean(SendBuffer.class);
    }

    private ApplicationContextRunner application(String... properties) {
        return Contexts.standalone(directory)
                .withPropertyValues(properties)
                .withBean(JsonMapper.class, () -> new JsonMapper());
    }

    private ApplicationContextRunner member(InMemoryNetwork network, int id) {
        return Contexts.node(id, "1=a:1,2=b:1", directory)
                .withPropertyValues("zab.propose-timeout=5s")
                .withBean(Transport.class, () -> network.transport(id))
                .withBean(JsonMapper.class, () -> new JsonMapper());
    }
}
