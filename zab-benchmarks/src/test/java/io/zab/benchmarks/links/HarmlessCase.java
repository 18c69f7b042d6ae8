package io.zab.benchmarks.links;

import io.zab.benchmarks.support.Runner;
import java.time.Duration;
import java.util.List;

/** Trouble that no other leader would cure. Each case lasts for a given time, and then ends. */
enum HarmlessCase {
    /** It must come first, because its distances exist before the nodes start. */
    DISTANT_REGIONS,
    LOSSY_FOLLOWER,
    BULK_LOAD,
    EQUAL_LOSS,
    STOPPED_FOLLOWER,
    CHANGE_OF_VOTERS,
    STARVED_LEADER,
    RESTARTING_FOLLOWER,
    STARVED_MACHINE,
    PAUSING_FOLLOWER,
    ISOLATED_FOLLOWER,
    CUT_BETWEEN_FOLLOWERS,
    EQUAL_DELAY;

    /** The voter that is a round trip of 220 ms from the others, which are 20 ms apart. */
    static final int DISTANT_VOTER = 2;

    private static final int BULK_LINK_BYTES_PER_SECOND = 2_500_000;
    private static final Duration QUOTA = Duration.ofMillis(100);
    private static final Duration THROTTLED = Duration.ofMillis(300);

    /** They lie around the time after which a silent link counts as cut. */
    private static final List<Integer> OUTAGE_MILLIS = List.of(400, 700, 1_000, 1_300, 1_600, 2_500);

    private static final Duration BETWEEN_OUTAGES = Duration.ofSeconds(3);

    static void separateRegions(Network network) throws Exception {
        network.impair(0, 1, Impairment.delay(10));
        impairLinksOf(network, DISTANT_VOTER, Impairment.delay(110));
    }

    void run(LockHolders cluster, Duration length) throws Exception {
        int leader = cluster.awaitLeader();
        int follower = LinkFault.followers(leader).get(ordinal() % 2);
        switch (this) {
            case DISTANT_REGIONS -> letPass(length);
            case LOSSY_FOLLOWER -> {
                impairLinksOf(cluster.network, follower, Impairment.loss(20));
                letPass(length);
            }
            case EQUAL_LOSS -> {
                cluster.network.impairAll(Impairment.loss(5));
                letPass(length.dividedBy(2));
                cluster.network.impairAll(Impairment.loss(15));
                letPass(length.dividedBy(2));
            }
            case EQUAL_DELAY -> {
                cluster.network.impairAll(Impairment.delay(150));
                letPass(length);
            }
            case BULK_LOAD -> {
                cluster.network.impairAll(Impairment.rate(BULK_LINK_BYTES_PER_SECOND));
                cluster.setBulkLoad(leader, true);
                letPass(length);
                cluster.setBulkLoad(leader, false);
            }
            case STOPPED_FOLLOWER -> {
                cluster.process(follower).pause();
                letPass(length.dividedBy(2));
                cluster.process(follower).close();
                letPass(length.dividedBy(2));
                cluster.restart(follower);
            }
            case RESTARTING_FOLLOWER -> repeat(length, () -> cluster.restart(follower));
            case CHANGE_OF_VOTERS -> repeat(length, cluster::addAndRemoveVoter);
            case STARVED_LEADER -> repeat(length, () -> throttle(cluster, List.of(leader)));
            case STARVED_MACHINE -> repeat(length, () -> throttle(cluster, LinkFault.VOTERS));
            case PAUSING_FOLLOWER ->
                repeatOutages(length, cluster.process(follower)::pause, cluster.process(follower)::resume);
            case ISOLATED_FOLLOWER ->
                repeatOutages(
                        length,
                        () -> impairLinksOf(cluster.network, follower, Impairment.loss(100)),
                        () -> impairLinksOf(cluster.network, follower, Impairment.NONE));
            case CUT_BETWEEN_FOLLOWERS -> {
                List<Integer> followers = LinkFault.followers(leader);
                cluster.network.impair(followers.get(0), followers.get(1), Impairment.loss(100));
                letPass(length);
            }
        }
        cluster.network.impairAll(Impairment.NONE);
    }

    private static void impairLinksOf(Network network, int voter, Impairment impairment) throws Exception {
        for (int other : LinkFault.followers(voter)) {
            network.impair(voter, other, impairment);
        }
    }

    /** Runs and pauses the processes once, as a CPU quota does. */
    private static void throttle(LockHolders cluster, List<Integer> voters) throws Exception {
        letPass(QUOTA);
        for (int voter : voters) {
            cluster.process(voter).pause();
        }
        letPass(THROTTLED);
        for (int voter : voters) {
            cluster.process(voter).resume();
        }
    }

    private static void repeatOutages(Duration length, Runner.Step begin, Runner.Step end) throws Exception {
        repeat(length, () -> {
            for (int millis : OUTAGE_MILLIS) {
                begin.run();
                letPass(Duration.ofMillis(millis));
                end.run();
                letPass(BETWEEN_OUTAGES);
            }
        });
    }

    private static void repeat(Duration length, Runner.Step step) throws Exception {
        long end = System.nanoTime() + length.toNanos();
        while (System.nanoTime() - end < 0) {
            step.run();
        }
    }

    /** Lets a fault or a healthy phase last. The nodes judge their links in real time, and no condition ends such a phase. */
    static void letPass(Duration length) throws InterruptedException {
        Thread.sleep(length.toMillis());
    }
}
