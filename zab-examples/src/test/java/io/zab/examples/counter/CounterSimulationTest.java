package io.zab.examples.counter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.testkit.Simulation;
import io.zab.testkit.SimulationFailure;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The simulator examples in docs/reference/testkit.md. */
@Timeout(120)
@Tag("long")
class CounterSimulationTest {
    @Test
    void counterStaysConsistentUnderFaults() {
        Simulation.builder()
                .stateMachine(Counter::new)
                .requests(random -> Counter.bytes(random.nextInt(100)))
                .build()
                .run(100); // seeds 1 to 100
    }

    /** A pool of jobs. A non-empty payload adds a job; an empty payload takes any one. */
    static final class Jobs implements StateMachine {
        private final Set<String> waiting = new HashSet<>(); // the bug: use a TreeSet

        @Override
        public byte[] apply(Transaction transaction) {
            String job = UTF_8.decode(transaction.payload()).toString();
            if (!job.isEmpty()) {
                waiting.add(job);
                return new byte[0];
            }
            Iterator<String> jobs = waiting.iterator(); // the order depends on the set's past capacity
            if (!jobs.hasNext()) {
                return new byte[0];
            }
            String given = jobs.next();
            jobs.remove();
            return given.getBytes(UTF_8);
        }

        @Override
        public Snapshot snapshot() {
            List<String> view = waiting.stream().sorted().toList();
            return out -> {
                out.writeInt(view.size());
                for (String job : view) {
                    out.writeUTF(job);
                }
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            waiting.clear();
            for (int left = in.readInt(); left > 0; left--) {
                waiting.add(in.readUTF());
            }
        }
    }

    private static Simulation<Jobs> simulation() {
        return Simulation.builder()
                .peers(3)
                .stateMachine(Jobs::new)
                .requests(random ->
                        random.nextInt(5) < 2 ? new byte[0] : ("job-" + random.nextInt(10_000)).getBytes(UTF_8))
                .checkEach(jobs -> assertThat(jobs.waiting).doesNotContain(""))
                .checkAtEnd(peers -> assertThat(peers).hasSize(3))
                .build();
    }

    @Test
    void simulatorDetectsDependenceOnHashSetOrder() {
        Simulation<Jobs> simulation = simulation();

        SimulationFailure failure = catchThrowableOfType(SimulationFailure.class, () -> simulation.run(100));

        assertThat(failure.broken()).startsWith("Determinism (").contains("HashSet or HashMap iteration order");
        assertThat(failure).hasMessageContaining("replay with: simulation.replay(\"seed=");
        assertThat(catchThrowableOfType(SimulationFailure.class, () -> simulation.replay(failure.replay()))
                        .broken())
                .isEqualTo(failure.broken());
    }
}
