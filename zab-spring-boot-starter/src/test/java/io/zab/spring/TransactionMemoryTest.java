package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.queue.Traced;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.spring.internal.send.SendBuffer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction commits only if the cluster's memory holds its messages. The budget leaves room for about 1,000. */
@Tag("integration")
@Timeout(120)
class TransactionMemoryTest {
    private static final int FREE_BYTES = 345_000;
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path directory;

    private Coordination zab;
    private ZabTemplate template;
    private SendBuffer buffer;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionThatFitsWithoutTracesIsStoredWhole(boolean held) throws IOException {
        run(held ? Contexts.heldAt("0.18.0", directory) : Contexts.standalone(directory), () -> {
            commit(() -> send("orders", 10, OfferOptions.defaults()));
            commit(() -> send("orders", 900, OfferOptions.defaults()));

            assertThat(buffer.pending()).isZero();
            assertThat(queue("orders").stats().get().ready()).isEqualTo(910);
            assertThat(((Traced) queue("orders").take(DAY, DAY).get().orElseThrow()).trace())
                    .contains("traceparent");
        });
    }

    @Test
    void tracesOfEarlierSendsGiveWayToATransaction() {
        run(Contexts.standalone(directory), () -> {
            send("orders", 500, OfferOptions.defaults());
            commit(() -> send("orders", 450, OfferOptions.defaults()));

            assertThat(queue("orders").stats().get().ready()).isEqualTo(950);
        });
    }

    @Test
    void queuesOfOneTransactionShareTheMemory() {
        run(
                Contexts.standalone(directory),
                () -> assertRollsBack(() -> {
                    send("orders", 600, OfferOptions.defaults());
                    send("mails", 600, OfferOptions.defaults());
                }));
    }

    @Test
    void timersOfDelayedMessagesCount() {
        run(Contexts.standalone(directory), () -> {
            assertRollsBack(() -> send("orders", 800, OfferOptions.defaults().delay(DAY)));
            commit(() -> send("orders", 650, OfferOptions.defaults().delay(DAY)));

            assertThat(queue("orders").stats().get().delayed()).isEqualTo(650);
        });
    }

    @Test
    void timersOfMessagesThatTheTransactionReschedulesCount() {
        run(
                Contexts.standalone(directory),
                () -> assertRollsBack(() -> IntStream.range(0, 450).forEach(i -> {
                    send("orders", 1, OfferOptions.defaults().key("k" + i));
                    template.reschedule("orders", "k" + i, DAY);
                })));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "mails"})
    void committingTransactionHoldsTheMemoryOfItsMessages(String otherQueue) {
        run(Contexts.standalone(directory), () -> {
            commit(() -> {
                send("orders", 600, OfferOptions.defaults());
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        CompletableFuture.runAsync(
                                        () -> assertRollsBack(() -> send(otherQueue, 600, OfferOptions.defaults())))
                                .join();
                    }
                });
            });

            assertThat(queue("orders").stats().get().ready()).isEqualTo(600);
        });
    }

    private void send(String queue, int count, OfferOptions options) {
        IntStream.range(0, count).forEach(_ -> template.send(queue, new byte[10], options, Codec.bytes()));
    }

    private WorkQueue<byte[]> queue(String name) {
        return zab.queue(name, Codec.bytes(), QueueOptions.defaults());
    }

    private static void assertRollsBack(Runnable work) {
        assertThatThrownBy(() -> commit(work)).isInstanceOf(LimitExceededException.class);
    }

    private static void commit(Runnable work) {
        new TransactionTemplate(new PseudoTransactionManager()).executeWithoutResult(_ -> work.run());
    }

    private void run(ApplicationContextRunner application, Executable test) {
        application
                .withPropertyValues("zab.propose-timeout=10s", "spring.lifecycle.timeout-per-shutdown-phase=1s")
                .withBean(ObservationRegistry.class, TransactionMemoryTest::tracer)
                .run(context -> {
                    zab = context.getBean(Coordination.class);
                    template = context.getBean(ZabTemplate.class);
                    buffer = context.getBean(SendBuffer.class);
                    zab.counter("starts").addAndGet(1).get();
                    var budget = new BudgetCommand.SetBudget(zab.usedBytes() + FREE_BYTES);
                    RecipeNode.of(zab)
                            .process()
                            .submit(null, budget, done -> done)
                            .get();
                    test.execute();
                });
    }

    private static ObservationRegistry tracer() {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<SenderContext<Object>>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SenderContext;
            }

            @Override
            public void onStart(SenderContext<Object> context) {
                context.getSetter().set(context.getCarrier(), "traceparent", "0".repeat(55));
            }
        });
        return registry;
    }
}
