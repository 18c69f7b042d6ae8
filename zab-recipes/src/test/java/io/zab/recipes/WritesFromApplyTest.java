package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.queue.OfferOptions;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipes beside an application's state machine that calls them from {@code apply}. */
@Timeout(60)
class WritesFromApplyTest {
    private static final byte[] VALUE = {1};

    private final class Caller implements TypedStateMachine<Long, List<CompletableFuture<?>>> {
        @Override
        public List<CompletableFuture<?>> apply(Long command, Transaction transaction) {
            return inApply.get();
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(1);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.readByte();
        }
    }

    private volatile Supplier<List<CompletableFuture<?>>> inApply = List::of;
    private final Coordination zab = Coordination.create();

    /** Version 2 shows that a text codec needs no {@code since}. */
    private final Mount<Long, List<CompletableFuture<?>>, Caller> caller =
            Mount.of(1, "caller", 2, TextCodecs.longs(), new Caller());

    private final TestCluster<?> cluster =
            TestCluster.start(1, builder -> builder.mount(zab.mount()).mount(caller));

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void refusesEachKindOfWrite() {
        var queue = zab.queue("q", Codec.strings());
        var registration = zab.config().register("service", VALUE);
        registration.registered().join();

        var writes = callInApply(() -> List.of(
                zab.counter("c").addAndGet(1),
                zab.config().put("key", VALUE),
                zab.config().delete("key"),
                zab.config().put("service", VALUE),
                registration.update(VALUE),
                queue.offer("message"),
                queue.offer("message", OfferOptions.defaults().key("k")),
                queue.cancelByKey("k"),
                queue.take(Duration.ofMinutes(1), Duration.ZERO),
                zab.lock("lock").acquire(),
                zab.lock("lock").forceRelease(1),
                zab.latch("latch", 1).countDown("me"),
                zab.barrier("barrier", 1).arrive(Duration.ofSeconds(1)),
                zab.workGroup("group").put("item", 1),
                zab.jobControl("job").trigger(),
                zab.jobControl("job").forceRelease(1)));

        assertThat(writes)
                .allSatisfy(write -> assertThat(write)
                        .failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .havingCause()
                        .isInstanceOf(NotAppliedException.class)
                        .withMessageContaining("a task on the leader"));
        assertThat(zab.counter("c").get().join()).isZero();
        assertThat(zab.lock("lock").holders().join()).isEmpty();
    }

    @Test
    void applyMayStartReadsAndReleaseAHoldOfItsNode() {
        Hold hold = zab.lock("lock").acquire().join();

        var calls = callInApply(() -> List.of(
                zab.counter("c").get(),
                zab.config().get("key"),
                zab.queue("q", Codec.strings()).stats(),
                zab.latch("latch", 1).await(Duration.ZERO),
                zab.jobControl("job").status(),
                hold.release()));

        assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(Duration.ofSeconds(30)));
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is checked too.
    void functionOfAReadMayWrite() {
        assertThat(caller.read(_ -> zab.counter("c").addAndGet(1)).join().join())
                .isEqualTo(1);
    }

    @Test
    void stageOfACallersFutureThatApplyCompletesMayWrite() {
        CompletableFuture<Long> waiter = new CompletableFuture<>();
        CompletableFuture<Long> next = waiter.thenCompose(zab.counter("c")::addAndGet);

        assertThat(callInApply(() -> {
                    waiter.complete(2L);
                    return List.of();
                }))
                .isEmpty();

        assertThat(next.join()).isEqualTo(2);
    }

    private List<CompletableFuture<?>> callInApply(Supplier<List<CompletableFuture<?>>> calls) {
        inApply = calls;
        return caller.propose(0L).join();
    }
}
