package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.zab.Codec;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which bugs the simulator finds in a typed state machine. */
class TypedSimulationTest {
    enum Bug {
        NONE,
        LIVE_SNAPSHOT,
        OMITTED_FIELD,
        UNCLEARED,
        UNREAD_BYTES,
        RANDOM_RESULT
    }

    record Put(int key, long value) {}

    /** Has neither {@code equals} nor {@code toString}. */
    static final class Result {
        long[] values = new long[1];
    }

    static final class Table implements TypedStateMachine<Put, Result> {
        private static final AtomicInteger INSTANCES = new AtomicInteger();

        private final Bug bug;

        /** Instances iterate in different orders. */
        private final Map<Integer, Long> values = new HashMap<>(16 << (INSTANCES.getAndIncrement() % 4));

        private long puts;

        Table(Bug bug) {
            this.bug = bug;
        }

        @Override
        public Result apply(Put put, Transaction transaction) {
            values.put(put.key(), put.value());
            puts++;
            Result result = new Result();
            result.values[0] = bug == Bug.RANDOM_RESULT ? UUID.randomUUID().hashCode() : values.size();
            return result;
        }

        @Override
        public Snapshot snapshot() {
            Map<Integer, Long> view = bug == Bug.LIVE_SNAPSHOT ? values : new HashMap<>(values);
            long putsView = bug == Bug.OMITTED_FIELD ? 0 : puts;
            return out -> {
                out.writeLong(putsView);
                out.writeInt(view.size());
                for (var entry : view.entrySet()) {
                    out.writeInt(entry.getKey());
                    out.writeLong(entry.getValue());
                }
                out.write(new byte[bug == Bug.UNREAD_BYTES ? 3 : 0]);
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            if (bug != Bug.UNCLEARED) {
                values.clear();
            }
            puts = in.readLong();
            for (int left = in.readInt(); left > 0; left--) {
                values.put(in.readInt(), in.readLong());
            }
        }
    }

    private static TypedSimulationBuilder<Put, Table> table(Bug bug) {
        return Simulation.typed(Codec.records(Put.class), () -> new Table(bug))
                .commands(random -> new Put(16 * random.nextInt(8), random.nextLong()))
                .options(run -> run.peers(3).shrinkFor(Duration.ZERO));
    }

    @Test
    void correctStateMachineWithAHashMapPassesAndReachesTheChecks() {
        AtomicInteger ends = new AtomicInteger();

        SimulationReport report = table(Bug.NONE)
                .checkAtEnd(all -> ends.addAndGet(all.size()))
                .build()
                .run(5);

        assertThat(report.transactions()).isPositive();
        assertThat(ends).hasPositiveValue();
    }

    @ParameterizedTest
    @CsvSource({
        "LIVE_SNAPSHOT, immutable view",
        "OMITTED_FIELD, this.puts is",
        "UNCLEARED, replace the whole state",
        "UNREAD_BYTES, 3 bytes unread",
        "RANDOM_RESULT, .values[0]="
    })
    void findsTheBugAndPrintsASeedThatReplaysIt(Bug bug, String message) {
        Simulation<?> simulation = table(bug).build();

        SimulationFailure failure = catchThrowableOfType(SimulationFailure.class, () -> simulation.run(20));

        assertThat(failure).hasMessageContainingAll(message, "seed=");
        assertThatThrownBy(() -> simulation.replay(failure.replay())).hasMessageContaining(message);
    }

    @Test
    void failureShowsTheFieldTheCommandsTheRestoreAndTheReplayWithoutTheTrace() {
        Simulation<?> simulation = table(Bug.OMITTED_FIELD).build();

        SimulationFailure failure = catchThrowableOfType(SimulationFailure.class, () -> simulation.run(20));

        assertThat(failure.getMessage())
                .containsSubsequence("this.puts is", "snapshot must write", "Put[key=", "a snapshot", "replay with:")
                .doesNotContain("clocks", failure.timeline());
        assertThat(failure.getMessage().lines()).hasSizeLessThan(16);
        assertThat(failure.timeline()).isNotBlank();
    }

    @Test
    void ownCheckReceivesTheTypedStateMachine() {
        Simulation<?> simulation = table(Bug.NONE)
                .checkEach(table -> assertThat(table.puts).as("few puts").isLessThan(3))
                .build();

        assertThatThrownBy(() -> simulation.run(20))
                .hasMessageContainingAll("few puts", "Check (TypedSimulationTest.java:");
    }

    @Test
    void buildWithoutCommandsNamesTheMissingCall() {
        assertThatThrownBy(() -> Simulation.typed(Codec.records(Put.class), () -> new Table(Bug.NONE))
                        .build())
                .hasMessageContaining("commands(...)");
    }
}
