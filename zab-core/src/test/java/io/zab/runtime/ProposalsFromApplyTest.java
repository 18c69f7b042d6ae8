package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Backups;
import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.concurrent.LogQueue;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A proposal from {@code apply} is refused, and other code on the apply thread stays free to propose. */
@Timeout(60)
class ProposalsFromApplyTest {
    /** The command that makes {@code apply} run {@link #inApply}. */
    private static final long TRIGGER = 1000;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.ZabNode");
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().equals(Level.ERROR)
                    && event.getFormattedMessage().startsWith("[from-apply/")) {
                errors.add(event.getFormattedMessage());
            }
        }
    };

    private final List<ZabNode> nodes = new ArrayList<>();
    private final List<CompletableFuture<?>> followUps = new CopyOnWriteArrayList<>();
    private volatile Runnable inApply = () -> {};

    private final class Sum implements TypedStateMachine<Long, Long> {
        long total;

        @Override
        public Long apply(Long added, Transaction transaction) {
            if (added == TRIGGER) {
                inApply.run();
            }
            return total += added;
        }

        @Override
        public Snapshot snapshot() {
            long copy = total;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readLong();
        }
    }

    private final Mount<Long, Long, Sum> sum = newMount(1);

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void close() {
        nodes.forEach(ZabNode::close);
        logger.detachAppender(appender);
    }

    private List<String> logged() {
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        return errors;
    }

    @Test
    void refusesProposalsToEveryMountAndLogsOneError() {
        var other = newMount(2);
        start(builder().mount(sum).mount(other));
        followUp(() -> sum.propose(1L));
        sum.propose(TRIGGER).join();
        followUp(() -> other.proposeWithZxid(1L));
        sum.propose(TRIGGER).join();
        followUp(() -> CompletableFuture.completedFuture(1L).thenCompose(sum::propose));
        sum.propose(TRIGGER).join();

        assertRefused(3);
        assertThat(sum.propose(0L).join()).isEqualTo(3 * TRIGGER);
        assertThat(other.propose(0L).join()).isZero();
        assertThat(logged()).singleElement().asString().contains("apply", "a task on the leader");
    }

    @Test
    void refusesProposalDuringTheReplayAfterARestart() {
        Storage storage = Storage.inMemory();
        ZabNode first = start(builder().storage(storage).mount(sum));
        sum.propose(TRIGGER).join();
        first.close();

        var restarted = newMount(1);
        followUp(() -> restarted.propose(1L));
        start(builder().storage(storage).mount(restarted));

        assertThat(restarted.read(it -> it.total).join()).isEqualTo(TRIGGER);
        assertRefused(1);
    }

    @Test
    void offlineReplayRefusesTheProposalAsANodeDoes(@TempDir Path directory) {
        ZabNode node = start(builder().storage(Storage.directory(directory)).mount(sum));
        sum.propose(TRIGGER).join();
        node.close();

        Sum state = new Sum();
        var loaded = Mount.of(1, "sum1", 1, Codec.longs(), state);
        followUp(() -> loaded.propose(1L));
        Backups.load(directory, loaded);

        assertThat(state.total).isEqualTo(TRIGGER);
        assertRefused(1);
    }

    @Test
    void refusesProposalOfAnUntypedStateMachine() {
        ZabNode node = start(builder().stateMachine(new StateMachine() {
            @Override
            public byte[] apply(Transaction transaction) {
                if (transaction.payload().hasRemaining()) {
                    inApply.run();
                }
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                return out -> out.write(1);
            }

            @Override
            public void restore(DataInputStream in) throws IOException {
                in.readByte();
            }
        }));
        followUp(() -> node.propose(new byte[0]));

        node.propose(new byte[1]).join();

        assertRefused(1);
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is checked too.
    void functionOfAReadMayProposeAlsoAfterARejectedCommand() {
        start(builder().mount(sum));
        inApply = () -> {
            throw new CommandRejectedException("no");
        };
        assertThat(sum.propose(TRIGGER).handle((_, failure) -> failure).join())
                .isInstanceOf(CommandRejectedException.class);

        assertThat(sum.read(_ -> sum.propose(1L)).join().join()).isEqualTo(1);
        assertThat(sum.readLocal(_ -> sum.propose(1L)).join().join()).isEqualTo(2);
    }

    @Test
    void stageThatADirectExecutorRunsOnTheApplyThreadMayPropose() {
        start(builder().callbackExecutor(Runnable::run).mount(sum));
        sum.propose(0L).join();
        CompletableFuture<Boolean> staged = new CompletableFuture<>();
        inApply = staged::join;
        CompletableFuture<String> thread = new CompletableFuture<>();

        var next = sum.propose(TRIGGER).thenCompose(_ -> {
            thread.complete(Thread.currentThread().getName());
            return sum.propose(1L);
        });
        staged.complete(true);

        assertThat(thread.join()).endsWith("apply");
        assertThat(next.join()).isEqualTo(TRIGGER + 1);
        assertThat(logged()).isEmpty();
    }

    @Test
    void stageOfACallersFutureThatApplyCompletesMayPropose() {
        start(builder().mount(sum));
        CompletableFuture<Long> waiter = new CompletableFuture<>();
        CompletableFuture<Long> next = waiter.thenCompose(sum::propose);
        inApply = () -> waiter.complete(1L);

        sum.propose(TRIGGER).join();

        assertThat(next.join()).isEqualTo(TRIGGER + 1);
        assertThat(logged()).isEmpty();
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is checked too.
    void anotherThreadMayProposeWhileApplyRuns() {
        start(builder().mount(sum));
        followUp(() -> CompletableFuture.supplyAsync(() -> sum.propose(1L)).join());

        sum.propose(TRIGGER).join();

        assertThat(followUps.get(0).join()).isEqualTo(TRIGGER + 1);
    }

    @Test
    void applyMayStartARead() {
        start(builder().mount(sum));
        followUp(() -> sum.read(it -> it.total));

        sum.propose(TRIGGER).join();

        assertThat(followUps.get(0).join()).isEqualTo(TRIGGER);
    }

    @Test
    void applyMayForwardToAnotherCluster() {
        var remote = newMount(1);
        start(builder().mount(sum));
        start(builder().cluster("other").mount(remote));
        followUp(() -> remote.propose(1L));

        sum.propose(TRIGGER).join();

        assertThat(followUps.get(0).join()).isEqualTo(1L);
    }

    private void followUp(Supplier<CompletableFuture<?>> request) {
        inApply = () -> followUps.add(request.get());
    }

    private void assertRefused(int count) {
        assertThat(followUps)
                .hasSize(count)
                .allSatisfy(future -> assertThat(future)
                        .failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .withCauseInstanceOf(NotAppliedException.class));
    }

    private Mount<Long, Long, Sum> newMount(int id) {
        return Mount.of(id, "sum" + id, 1, Codec.longs(), new Sum());
    }

    private static ZabNodeBuilder builder() {
        return ZabNode.builder()
                .cluster("from-apply")
                .id(1)
                .peers("1=a:1")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1));
    }

    private ZabNode start(ZabNodeBuilder builder) {
        ZabNode node = builder.start();
        nodes.add(node);
        return node;
    }
}
