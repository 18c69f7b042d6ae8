package io.zab.examples.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.processes.ProcessCluster.Role;
import io.zab.examples.processes.ProcessCluster.Victim;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kills a holder that has opted in to fast release. */
@Tag("long")
@Timeout(600)
class FastReleaseProcessTest {
    /** Long enough to tell a fast release from an expiry on any machine. */
    private static final Duration LEASE = Duration.ofSeconds(20);

    /** If a link times out just before the kill, there is no reset, and the session rightly has to expire. */
    private static final int ATTEMPTS = 4;

    private static ProcessCluster cluster;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws Exception {
        cluster = new ProcessCluster(directory, LEASE, true);
        cluster.startMissing();
    }

    @AfterAll
    static void stopCluster() throws Exception {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void othersTakeOverFromKilledHolderBeforeItsLeaseEnds(Role role) throws Exception {
        Duration takeover = LEASE;
        for (int attempt = 0; attempt < ATTEMPTS && takeover.compareTo(LEASE) >= 0; attempt++) {
            Victim victim = cluster.prepare(role);
            long faultAt = System.nanoTime();

            cluster.kill(List.of(victim.member()));

            takeover = cluster.awaitTakeover(victim, "kill -9 of a " + role + " with fast release", faultAt);
            cluster.startMissing();
            cluster.settleAndCheck();
        }

        assertThat(takeover).isLessThan(LEASE);
    }
}
