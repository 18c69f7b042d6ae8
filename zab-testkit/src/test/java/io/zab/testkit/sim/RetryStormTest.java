package io.zab.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.TestSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ten times the clients come at once, and each asks again as soon as it has given up. Every promise holds meanwhile, and the overload does not outlive its cause. */
@Tag("long")
class RetryStormTest {
    private static final int PEERS = 3;
    /** At each peer. */
    private static final int CLIENTS = 10;

    private static final long SECOND = 1_000_000_000;

    private static final long PATIENT = 10 * SECOND;

    private Simulation simulation;

    static LongStream seeds() {
        return LongStream.of(1, 2, 5, 6, 7).limit(TestSize.of(1, 5));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void clientsWhoWaitLongEnoughKeepTheThroughput(long seed) {
        long calm = calmThroughput(seed);

        assertThat(answeredInASecond(10 * CLIENTS, PATIENT)).isGreaterThan(calm * 9 / 10);
    }

    /**
     * In the storm itself most requests are out of time when their turn comes: queues are bounded by length, not by age. Of the first eight seeds these
     * are the ones that it overloads; the others write more in it than before.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void aSecondAfterAStormOfImpatientClientsTheThroughputIsBack(long seed) {
        long calm = calmThroughput(seed);
        long fourLatencies = 4 * PEERS * CLIENTS * SECOND / calm; // Little's law
        answeredInASecond(10 * CLIENTS, fourLatencies);
        answeredInASecond(10 * CLIENTS, fourLatencies);
        List<SimRequest> storm = askedInASecond(10 * CLIENTS, fourLatencies);
        assertThat(answered(storm)).as("it is an overload").isLessThan(Math.min(calm * 9 / 10, storm.size() / 2));

        answeredInASecond(CLIENTS, fourLatencies);

        assertThat(answeredInASecond(CLIENTS, fourLatencies)).isGreaterThan(calm * 9 / 10);
    }

    @AfterEach
    void allComesToRest() {
        simulation.run(Long.MAX_VALUE);
        assertThat(simulation.healTime()).isNotNull();
    }

    /** Of a new cluster without faults, the worse of two seconds: it wanders without any storm, in seed 6 between 870 and 1,700. */
    private long calmThroughput(long seed) {
        Reduction quiet = Reduction.NONE.without(Set.of(Fault.HEAL)).load(0, 0);
        simulation =
                new Simulation(new Options(seed, PEERS, 1, quiet, new Setup(16, 1_000, Set.of(), true, true)), null);
        simulation.run(1);
        answeredInASecond(1, PATIENT);
        answeredInASecond(1, PATIENT);
        return Math.min(answeredInASecond(CLIENTS, PATIENT), answeredInASecond(CLIENTS, PATIENT));
    }

    private long answeredInASecond(int clients, long patienceNanos) {
        return answered(askedInASecond(clients, patienceNanos));
    }

    private static long answered(List<SimRequest> asked) {
        return asked.stream().filter(SimRequest::isApplied).count();
    }

    private List<SimRequest> askedInASecond(int clients, long patienceNanos) {
        List<SimRequest> asked = new ArrayList<>();
        long until = simulation.now() + SECOND;
        while (simulation.now() < until) {
            for (int id = 1; id <= PEERS; id++) {
                SimProcess process = simulation.process(id);
                while (process != null && process.clients().outstanding() < clients) {
                    asked.add(simulation.load().submit(process, patienceNanos));
                }
            }
            simulation.stepOn(Long.MAX_VALUE);
        }
        return asked;
    }
}
