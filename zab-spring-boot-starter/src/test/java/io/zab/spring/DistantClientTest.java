package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.embedded.TestServer;
import io.zab.recipes.Coordination;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import tools.jackson.databind.json.JsonMapper;

@Tag("integration")
@Timeout(180)
class DistantClientTest {
    private static final int MESSAGES = 100;

    private static ApplicationContextRunner clientOf(TestServer server) {
        return Contexts.client(server, "shop").withBean(JsonMapper.class, () -> new JsonMapper());
    }

    private static SlowLink linkTo(TestServer server) throws IOException {
        return new SlowLink(URI.create("//" + server.clientProperties("shop").get("zab.servers"))
                .getPort());
    }

    private static void sendToQueues(ApplicationContext context, int queues) {
        ZabTemplate template = context.getBean(ZabTemplate.class);
        IntStream.rangeClosed(1, queues).forEach(i -> template.send("q" + i, i));
    }

    private static void inTransaction(Runnable work) {
        new TransactionTemplate(new PseudoTransactionManager()).executeWithoutResult(_ -> work.run());
    }

    @ParameterizedTest(name = "{0} transactions, {1} queues")
    @CsvSource({"1, 1", "1, 100", "50, 100"})
    void messagesShareTheirRoundTrips(int transactions, int queues) throws IOException {
        try (TestServer server = TestServer.start();
                SlowLink link = linkTo(server)) {
            clientOf(server).withPropertyValues("zab.servers=" + link.address()).run(context -> {
                ZabTemplate template = context.getBean(ZabTemplate.class);
                template.send("connected", 0);
                link.roundTrips.set(0);

                var commits = new CompletableFuture<?>[transactions];
                for (int i = 0; i < transactions; i++) {
                    IntStream ids = IntStream.iterate(i, id -> id < MESSAGES, id -> id + transactions);
                    Runnable sends = () -> ids.forEach(id -> template.send("q" + id % queues, id));
                    commits[i] =
                            CompletableFuture.runAsync(() -> inTransaction(sends), task -> new Thread(task).start());
                }
                CompletableFuture.allOf(commits).join();

                assertThat(link.roundTrips).hasValueLessThan(MESSAGES);
                var last = context.getBean(Coordination.class).queue("q" + (queues - 1), Codec.bytes());
                assertThat(last.stats().join().ready()).isEqualTo(MESSAGES / queues);
            });
        }
    }

    @Test
    void nameConflictIsReportedAfterAnyNumberOfQueues() {
        try (TestServer server = TestServer.start()) {
            clientOf(server).run(context -> {
                ZabTemplate template = context.getBean(ZabTemplate.class);
                Coordination zab = context.getBean(Coordination.class);
                IntStream.range(0, 3)
                        .forEach(i -> zab.counter("taken" + i).addAndGet(1).join());
                Runnable manyQueues = () -> IntStream.range(0, 20).forEach(i -> template.send("q" + i, i));

                inTransaction(() ->
                        assertThatThrownBy(() -> template.send("taken0", 0)).hasMessageContaining("in use"));
                assertThatThrownBy(() -> inTransaction(() -> {
                            manyQueues.run();
                            template.send("taken1", 0);
                        }))
                        .hasMessageContaining("in use");
                assertThat(zab.queue("q0", Codec.bytes()).stats().join().ready())
                        .isZero();

                inTransaction(() ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                manyQueues.run();
                                assertThatThrownBy(() -> template.send("taken2", 0))
                                        .hasMessageContaining("in use");
                            }
                        }));
            });
        }
    }

    @Test
    @Tag("long")
    void conflictRollsBackAlthoughTheAnswersTakeSeconds() throws IOException {
        try (TestServer server = TestServer.start();
                SlowLink link = linkTo(server)) {
            clientOf(server)
                    .withPropertyValues("zab.servers=" + link.address(), "zab.propose-timeout=30s")
                    .run(context -> {
                        context.getBean(Coordination.class)
                                .counter("q2500")
                                .addAndGet(1)
                                .join();
                        link.delayMillis = 400;

                        assertThatThrownBy(() -> inTransaction(() -> sendToQueues(context, 2500)))
                                .hasMessageContaining("in use");
                    });
        }
    }

    /** JPA flushes in doCommit, so an entity listener sends after the last beforeCommit. */
    @Test
    void conflictRollsBackInTheFlushOfACommit() throws IOException {
        try (TestServer server = TestServer.start();
                SlowLink link = linkTo(server)) {
            clientOf(server).withPropertyValues("zab.servers=" + link.address()).run(context -> {
                context.getBean(Coordination.class).counter("q10").addAndGet(1).join();
                @SuppressWarnings("serial")
                var flushing = new TransactionTemplate(new PseudoTransactionManager() {
                    @Override
                    protected void doCommit(DefaultTransactionStatus status) {
                        sendToQueues(context, 10);
                    }
                });

                assertThatThrownBy(() -> flushing.executeWithoutResult(_ -> {})).hasMessageContaining("in use");
            });
        }
    }
}
