package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.TestSize;
import io.zab.testkit.internal.cli.Simulate;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Worlds;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests runs that end with a loss of quorum; see {@link QuorumLossFault}. */
@Tag("long")
class QuorumLossTest {
    private static final int SEEDS = TestSize.of(50, 200);
    private static final int STEPS = 1500;

    @Test
    void peersRefuseToServeAfterQuorumLossAndRecoverWhenRestored() {
        List<String> broken = LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .mapToObj(seed -> Plan.of(seed).length(STEPS, Long.MAX_VALUE))
                .map(plan -> Failure.of(Worlds.BEYOND_BUDGET, plan))
                .flatMap(failure -> Optional.ofNullable(failure).stream())
                .map(failure -> failure.message() + "\n" + Simulate.replay(failure.exactly()) + " --beyond-budget")
                .toList();
        assertThat(broken).isEmpty();
    }

    @Test
    void quorumLossFaultDestroysAMajorityOfDirectories() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (long seed = 1; seed <= 10; seed++) {
            SimCluster.beyondBudget(new Options(seed, 5, STEPS), new PrintStream(out, false, StandardCharsets.UTF_8), 1)
                    .run(Long.MAX_VALUE);
        }
        assertThat(out.toString(StandardCharsets.UTF_8))
                .containsPattern("QUORUM LOSS +\\[\\d, \\d, \\d(, \\d)*] are lost")
                .containsPattern("HEAL +the directories of \\[\\d, \\d, \\d(, \\d)*] are restored")
                .doesNotContainPattern("QUORUM LOSS +\\[(\\d, )?\\d?] are lost");
    }
}
