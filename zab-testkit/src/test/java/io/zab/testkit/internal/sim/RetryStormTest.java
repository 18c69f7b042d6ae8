package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.TestSize;
import io.zab.testkit.sim.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Overloads a cluster with ten times its clients, each retrying as soon as it times out. The invariants must hold, and
 * throughput must recover when the overload ends.
 */
@Tag("long")
class RetryStormTest {
    private static final int PEERS = 3;
    /** Per peer. */
    private static final int CLIENTS = 10;

    private static final long SECOND = 1_000_000_000;

    private static final long LONG_TIMEOUT = 10 * SECOND;

    private SimCluster simulation;

    static LongStream seeds() {
        return LongStream.of(1, 2, 5, 6, 7).limit(TestSize.of(1, 5));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void throughputHoldsWithLongClientTimeouts(long seed) {
        long calm = calmThroughput(seed);

        assertThat(answeredInASecond(10 * CLIENTS, LONG_TIMEOUT)).isGreaterThan(calm * 9 / 10);
    }

    /**
     * During the storm most requests expire in the queues, which are bounded by length rather than age. Of seeds 1 to
     * 8, only these are overloaded by it.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void throughputRecoversOneSecondAfterARetryStorm(long seed) {
        long calm = calmThroughput(seed);
        long fourLatencies = 4 * PEERS * CLIENTS * SECOND / calm; // Little's law
        answeredInASecond(10 * CLIENTS, fourLatencies);
        answeredInASecond(10 * CLIENTS, fourLatencies);
        List<SimRequest> storm = submittedInASecond(10 * CLIENTS, fourLatencies);
        assertThat(answered(storm))
                .as("requests applied during the overload")
                .isLessThan(Math.min(calm * 9 / 10, storm.size() / 2));

        answeredInASecond(CLIENTS, fourLatencies);

        assertThat(answeredInASecond(CLIENTS, fourLatencies)).isGreaterThan(calm * 9 / 10);
    }

    @AfterEach
    void clusterBecomesIdle() {
        simulation.run(Long.MAX_VALUE);
        assertThat(simulation.healTime()).isNotNull();
    }

    /**
     * Returns the throughput of a new cluster without faults. Takes the lower of two seconds, because it varies by up
     * to a factor of two.
     */
    private long calmThroughput(long seed) {
        Reduction quiet = Reduction.NONE.without(Set.of(Fault.HEAL)).load(0, 0);
        simulation =
                new SimCluster(new Options(seed, PEERS, 1, quiet, new Setup(16, 1_000, Set.of(), true, true)), null);
        simulation.run(1);
        answeredInASecond(1, LONG_TIMEOUT);
        answeredInASecond(1, LONG_TIMEOUT);
        return Math.min(answeredInASecond(CLIENTS, LONG_TIMEOUT), answeredInASecond(CLIENTS, LONG_TIMEOUT));
    }

    private long answeredInASecond(int clients, long timeoutNanos) {
        return answered(submittedInASecond(clients, timeoutNanos));
    }

    private static long answered(List<SimRequest> asked) {
        return asked.stream().filter(SimRequest::isApplied).count();
    }

    private List<SimRequest> submittedInASecond(int clients, long timeoutNanos) {
        List<SimRequest> asked = new ArrayList<>();
        long until = simulation.now() + SECOND;
        while (simulation.now() < until) {
            for (int id = 1; id <= PEERS; id++) {
                SimProcess process = simulation.process(id);
                while (process != null && process.clients().outstanding() < clients) {
                    asked.add(simulation.load().submit(process, timeoutNanos));
                }
            }
            simulation.stepLiveness(Long.MAX_VALUE);
        }
        return asked;
    }
}
