package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedOnDiskStateMachine;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import io.zab.concurrent.LogQueue;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Tests the warning about mistakes that only reorder the bytes of a snapshot. */
class SwappedValuesTest {
    enum Swap {
        NEVER,
        IN_RESTORE,
        IN_OPEN
    }

    /** Keeps the last command in a field that the checks skip. */
    private static class Register implements TypedStateMachine<Long, Boolean> {
        final Swap swap;
        transient long value;

        Register(Swap swap) {
            this.swap = swap;
        }

        @Override
        public Boolean apply(Long next, Transaction transaction) {
            value = next;
            return true;
        }

        @Override
        public Snapshot snapshot() {
            long view = value;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            value = swap == Swap.IN_RESTORE ? Long.reverseBytes(in.readLong()) : in.readLong();
        }
    }

    private static final class FileRegister extends Register implements TypedOnDiskStateMachine<Long, Boolean> {
        record Stored(byte[] bookmark, long value) {}

        private static final Codec<Stored> STORED = Codec.records(Stored.class);

        private Path file;

        FileRegister(Swap swap) {
            super(swap);
        }

        @Override
        public byte[] open(Path folder) throws IOException {
            file = folder.resolve("register");
            Stored stored = Files.exists(file) ? STORED.decode(Files.readAllBytes(file)) : new Stored(null, 0);
            value = swap == Swap.IN_OPEN ? Long.reverseBytes(stored.value()) : stored.value();
            return stored.bookmark();
        }

        @Override
        public void commit(byte[] bookmark) throws IOException {
            Files.write(file, STORED.encode(new Stored(bookmark, value)));
        }

        @Override
        public void sync() {} // These tests lose no power.

        @Override
        public void close() {}

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.ofSnapshot();
        }
    }

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.zab.testkit.internal.ReorderWarning");
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    @BeforeEach
    void listen() {
        events.start();
        logger.addAppender(events);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(events);
    }

    @ParameterizedTest
    @CsvSource({"true, NEVER, 0", "true, IN_RESTORE, 1", "true, IN_OPEN, 1", "false, NEVER, 0", "false, IN_RESTORE, 1"})
    void clusterAndSimulationEachWarnOnceOfASwap(boolean onDisk, Swap swap, int warnings) {
        Supplier<Register> fresh = () -> onDisk ? new FileRegister(swap) : new Register(swap);
        try (var cluster = TestCluster.start(1, (ZabNodeBuilder builder) -> {
            var mount = Mount.of(1, "register", 1, Codec.longs(), fresh.get());
            builder.mount(mount);
            return mount;
        })) {
            cluster.get(1).propose(7L).join();
            cluster.assertStateSurvivesRestore();
            if (onDisk) {
                cluster.assertStateSurvivesCrash();
            }
        }
        assertWarnings(warnings);

        Simulation.typed(Codec.longs(), fresh)
                .commands(random -> random.nextLong(1, 100))
                .options(run -> run.peers(3).steps(1500))
                .build()
                .run(2);
        assertWarnings(2 * warnings);
    }

    private void assertWarnings(int count) {
        LogQueue.SHARED.flush(Duration.ofMinutes(1));
        assertThat(events.list)
                .filteredOn(
                        event -> event.getFormattedMessage().contains(getClass().getName()))
                .hasSize(count);
    }
}
