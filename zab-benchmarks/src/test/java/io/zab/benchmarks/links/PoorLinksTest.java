package io.zab.benchmarks.links;

import static io.zab.benchmarks.links.HarmlessCase.letPass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.benchmarks.links.LockHolder.Service;
import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks with real processes and packets when a leader gives way, and when it must not. */
@Tag("long")
class PoorLinksTest {
    private static final boolean CI_SIZE =
            System.getProperty("zab.long.size", "full").equals("ci");

    /** Thirteen cases with their rests take 6 or 26 minutes. */
    private static final Duration CASE = Duration.ofSeconds(CI_SIZE ? 20 : 98);

    private static final Duration REST = Duration.ofSeconds(CI_SIZE ? 4 : 22);

    /** A link counts as clean after 20 s. */
    private static final Duration UNTIL_CLEAN = Duration.ofSeconds(25);

    private static final int CALM_ATTEMPTS = 4;
    private static final int CALM_PERCENT = 98;

    /** Longer than a lease, and than a leader needs to give way. */
    private static final Duration OBSERVED = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    @BeforeEach
    void requireNetworkNamespaces() throws IOException {
        Optional<String> missing = Network.missing();
        assumeTrue(missing.isEmpty(), missing::get);
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT", "LARGE_PACKETS", "LOSS"})
    @Timeout(600)
    void leaderGivesWayAndHealthyNodesKeepTheirLocksAndWrites(LinkFault fault) throws Exception {
        try (LockHolders cluster = new LockHolders(directory)) {
            cluster.start();
            assumeTrue(awaitCalm(cluster), "This machine is so busy that it delays the packets of every link");
            for (int host = 0; host <= LockHolders.CLIENT; host++) {
                cluster.lock(host);
            }
            int first = cluster.awaitLeader();
            long faultStart = Span.now();

            fault.begin(cluster.network, first);

            Waits.until(
                    "the leader gives way",
                    () -> !cluster.report(first).transfers().isEmpty());
            System.out.printf("%s: a transfer began after %.1f s%n", fault, (Span.now() - faultStart) / 1e6);
            Waits.until("another voter leads", () -> cluster.awaitLeader() != first);
            int second = cluster.awaitLeader();
            letPass(OBSERVED);
            long end = Span.now();

            assertThat(cluster.report(second).transfers())
                    .as("the new leader's transfers")
                    .isEmpty();
            // Two followers exchange no large packets, so that fault is invisible after the transfer.
            for (int follower :
                    fault == LinkFault.LARGE_PACKETS ? List.<Integer>of() : fault.affectedFollowers(first)) {
                Waits.until(
                        "both ends name the link to host " + follower,
                        () -> cluster.report(first).poorLinks().contains(follower)
                                && cluster.report(follower).poorLinks().contains(first));
            }
            List<Integer> hosts = new ArrayList<>(fault.healthyVoters(first));
            hosts.add(LockHolders.CLIENT);
            for (int host : hosts) {
                Service service = cluster.awaitService(host, new Span(faultStart, end));
                System.out.printf("%s: host %d: %s%n", fault, host, service);
                assertThat(service.writes().due()).isPositive();
                assertThat(service.writes().failed())
                        .as("failed writes of host %d", host)
                        .isZero();
                assertThat(service.holdsLock())
                        .as("host %d keeps its lock", host)
                        .isTrue();
            }
        }
    }

    /** Waits for a time in which the links can become clean. It judges by the writes, which do not depend on the tested rule. */
    private static boolean awaitCalm(LockHolders cluster) throws Exception {
        for (int attempt = 0; attempt < CALM_ATTEMPTS; attempt++) {
            long start = Span.now();
            letPass(UNTIL_CLEAN);
            Span period = new Span(start, Span.now());
            double worst = 100;
            for (int voter : LinkFault.VOTERS) {
                worst = Math.min(
                        worst, cluster.awaitService(voter, period).writes().promptPercent());
            }
            if (worst >= CALM_PERCENT) {
                return true;
            }
        }
        return false;
    }

    /** An ordinary election is no failure here, because heavy loss or a stall of the machine can cause one. */
    @Test
    @Timeout(2_400)
    void leaderBeginsNoTransferIfNoOtherVoterIsBetter() throws Exception {
        try (LockHolders cluster = new LockHolders(directory)) {
            HarmlessCase.separateRegions(cluster.network);
            cluster.start();
            cluster.moveLeadershipTo(HarmlessCase.DISTANT_VOTER);
            Set<String> earlier = new HashSet<>();
            cluster.reports().forEach(report -> earlier.addAll(report.transfers()));
            Map<HarmlessCase, List<String>> transfers = new EnumMap<>(HarmlessCase.class);

            for (HarmlessCase each : HarmlessCase.values()) {
                long start = Span.now();
                each.run(cluster, CASE);
                letPass(REST);

                int leader = cluster.awaitLeader();
                List<String> begun = cluster.reports().stream()
                        .flatMap(report -> report.transfers().stream())
                        .filter(transfer -> !earlier.contains(transfer))
                        .toList();
                if (earlier.addAll(begun)) {
                    transfers.put(each, begun);
                }
                Service service = cluster.awaitService(leader, new Span(start, Span.now()));
                System.out.printf("%s: %s, %s%n", each, service, cluster.reports());
                assertThat(service.writes().failed())
                        .as("failed writes in %s", each)
                        .isLessThan(service.writes().due());
            }

            assertThat(transfers).isEmpty();
        }
    }
}
