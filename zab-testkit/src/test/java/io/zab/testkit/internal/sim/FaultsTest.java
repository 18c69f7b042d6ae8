package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.sim.Fault;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that each fault has its intended effect. {@link SimCluster#run} also throws if the cluster does not recover.
 */
@Tag("long")
class FaultsTest {
    private static final int SEEDS = 6;
    private static final Pattern LINE = Pattern.compile(" *(\\d+) +([0-9.]+)ms (?: {4})*(\\d?) +(.*)");

    /** One trace line. */
    private record Line(double millis, int peer, String what) {}

    private static Options options(long seed, int peers, Fault... only) {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        faults.addAll(List.of(only));
        return new Options(seed, peers, Plan.STEPS, Reduction.NONE, new Setup(0, 0, faults, true));
    }

    private static List<Line> trace(long seed, int peers, Fault fault) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new SimCluster(options(seed, peers, fault), new PrintStream(out, false, StandardCharsets.UTF_8))
                .run(Long.MAX_VALUE);
        return parse(out);
    }

    private static List<Line> parse(ByteArrayOutputStream out) {
        List<Line> all = new ArrayList<>();
        for (String line : out.toString(StandardCharsets.UTF_8).split("\n")) {
            Matcher matcher = LINE.matcher(line);
            assertThat(matcher.matches()).as(line).isTrue();
            String peer = matcher.group(3);
            all.add(new Line(
                    Double.parseDouble(matcher.group(2)),
                    peer.isEmpty() ? 0 : Integer.parseInt(peer),
                    matcher.group(4)));
        }
        return all;
    }

    /** Returns the traces of several seeds. */
    private static Stream<List<Line>> traces(Fault fault) {
        return Stream.iterate(1L, seed -> seed + 1).limit(SEEDS).map(seed -> trace(seed, 3, fault));
    }

    /**
     * Asserts that a line matching {@code first} occurs, and that each is followed by a line matching {@code then} for
     * the same peer.
     */
    private static void assertFollows(Fault fault, String first, String then) {
        long found = 0;
        for (List<Line> trace : traces(fault).toList()) {
            for (int i = 0; i < trace.size(); i++) {
                Line one = trace.get(i);
                if (one.what.matches(first)) {
                    found++;
                    assertThat(trace.stream()
                                    .skip(i)
                                    .anyMatch(later -> later.peer == one.peer && later.what.matches(then)))
                            .as("%s, and then %s", one, then)
                            .isTrue();
                }
            }
        }
        assertThat(found).isPositive();
    }

    @Test
    void peerStopsOnFullDiskAndRestarts() {
        assertFollows(Fault.DISK_FULL, "storage failed .*no space is left for.*", "starts .*");
    }

    @Test
    void startOnFullDiskIsRetried() {
        assertFollows(Fault.DISK_FULL, "cannot start .*no space is left for.*", "starts .*");
    }

    @Test
    void snapshotFailureOnFullDiskDoesNotStopThePeer() {
        assertFollows(Fault.DISK_FULL, "snapshot failed .*no space is left for.*", "to \\d .*");
    }

    @Test
    void peerStopsOnIoErrorAndRestarts() {
        assertFollows(Fault.IO_ERROR, "storage failed .*the write of.*", "starts .*");
        assertFollows(Fault.IO_ERROR, "cannot start .*the read of.*", "starts .*");
    }

    @Test
    void peerStopsWithoutDescriptorsAndRestarts() {
        assertFollows(Fault.NO_DESCRIPTORS, "storage failed .*too many open files.*", "starts .*");
        assertFollows(Fault.NO_DESCRIPTORS, "cannot start .*too many open files.*", "starts .*");
        assertFollows(Fault.NO_DESCRIPTORS, "snapshot failed .*too many open files.*", "to \\d .*");
    }

    @Test
    void peerNeedsSnapshotAfterLongOutage() {
        assertFollows(Fault.OUTAGE, "(is killed|loses power).*", "starts .*");
        assertFollows(Fault.OUTAGE, "mark SNAP", "to \\d SYNC SNAP.*");
    }

    @Test
    void peerStopsWhenStateMachineThrowsAndReappliesAfterRestart() {
        assertFollows(Fault.APPLY_FAILURE, "role .* -> STOPPED STATE_MACHINE_FAILED.*", "starts .*");
        assertFollows(Fault.APPLY_FAILURE, "state machine failed.*", "apply .*");
    }

    @Test
    void slowStateMachineAppliesNothingWhileStalled() {
        long found = 0;
        for (List<Line> trace : traces(Fault.SLOW_APPLY).toList()) {
            double healed = millisOf(trace, "HEAL");
            for (Line one : trace) {
                if (one.what.startsWith("applies nothing for ")) {
                    double end = Math.min(
                            healed, one.millis + Long.parseLong(one.what.split(" ")[3]) / 1e3);
                    found++;
                    assertThat(trace.stream()
                                    .anyMatch(other -> other.peer == one.peer
                                            && other.millis > one.millis
                                            && other.millis < end - 0.01
                                            && other.what.startsWith("apply ")))
                            .as(one.toString())
                            .isFalse();
                }
            }
        }
        assertThat(found).isPositive();
    }

    private static double millisOf(List<Line> trace, String what) {
        return trace.stream()
                .filter(one -> one.what.startsWith(what))
                .findFirst()
                .orElseThrow()
                .millis;
    }

    @Test
    void clocksRunAtDifferentRates() {
        SimCluster simulation = new SimCluster(options(3, 3, Fault.CLOCK), null);
        simulation.run(1);
        List<Long> before = clocks(simulation);
        long began = simulation.now();
        simulation.stepLiveness(Long.MAX_VALUE);
        while (simulation.steps() < Plan.STEPS) {
            simulation.stepLiveness(Long.MAX_VALUE);
        }
        List<Long> after = clocks(simulation);
        Set<Long> passed = new TreeSet<>();
        for (int i = 0; i < 3; i++) {
            passed.add(after.get(i) - before.get(i));
        }
        assertThat(passed).hasSize(3).doesNotContain(simulation.now() - began);
        assertThat(passed).allMatch(nanos -> nanos > 0);
    }

    private static List<Long> clocks(SimCluster simulation) {
        List<Long> clocks = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            clocks.add(simulation.machines().clock(id).at(simulation.now()));
        }
        return clocks;
    }

    @Test
    void swizzleReconnectsPeersInADifferentOrder() {
        boolean otherOrder = false;
        for (long seed = 1; seed <= SEEDS; seed++) {
            List<Integer> cut = new ArrayList<>();
            List<Integer> back = new ArrayList<>();
            for (Line one : trace(seed, 5, Fault.SWIZZLE)) {
                if (one.what.startsWith("is blocked")) {
                    cut.add(one.peer);
                } else if (one.what.startsWith("is unblocked")) {
                    back.add(one.peer);
                }
            }
            assertThat(cut.containsAll(back)).isTrue();
            otherOrder |= back.size() > 2 && !back.equals(cut.subList(0, back.size()));
        }
        assertThat(otherOrder).isTrue();
    }

    @Test
    void flappingLinkGoesDownAndUpRepeatedly() {
        List<String> turns = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            trace(seed, 3, Fault.FLAP).stream()
                    .filter(one -> one.peer == 3 && one.what.contains("towards 1"))
                    .forEach(one -> turns.add(one.what.startsWith("is blocked") ? "goes" : "comes"));
        }
        assertThat(turns).containsSequence("goes", "comes", "goes", "comes");
    }

    @Test
    void linkGraphFaultProducesAllGraphsOfThreePeers() {
        Set<String> graphs = new TreeSet<>();
        for (long seed = 1; seed <= 400 && graphs.size() < 64; seed++) {
            trace(seed, 3, Fault.LINK_GRAPH).stream()
                    .filter(one -> one.peer == 0 && one.what.startsWith("cut"))
                    .forEach(one -> graphs.add(one.what.strip()));
        }
        assertThat(graphs).hasSize(64).contains("cut", "cut  1>2", "cut  1>2 1>3 2>1 2>3 3>1 3>2");
    }

    @Test
    void slowLinkLimitsBandwidth() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SimCluster simulation = new SimCluster(options(2, 3), new PrintStream(out, false, StandardCharsets.UTF_8));
        simulation.run(1000);
        for (int from = 1; from <= 3; from++) {
            for (int to = 1; to <= 3; to++) {
                if (from != to) {
                    simulation.network().slow(from, to, 100_000);
                }
            }
        }
        long slow = simulation.now();
        while (simulation.steps() < 3000) {
            simulation.stepLiveness(Long.MAX_VALUE);
        }
        List<Line> trace = parse(out);
        int found = 0;
        for (int to = 1; to <= 3; to++) {
            int receiver = to;
            double[] times = trace.stream()
                    .filter(one -> one.peer == receiver
                            && one.millis > slow / 1e6 + 100
                            && one.what.matches("from . RECORDS \\d.*"))
                    .mapToDouble(Line::millis)
                    .toArray();
            found += times.length;
            if (times.length > 0) {
                // A batch exceeds 50 bytes. A few may queue behind an urgent message and arrive together.
                assertThat(times[times.length - 1] - times[0]).isGreaterThan(5 * (times.length - 1) - 20);
            }
        }
        assertThat(found).isGreaterThan(10);
    }

    @Test
    void burstExceedsTheInFlightLimit() {
        boolean more = false;
        for (long seed = 1; seed <= SEEDS; seed++) {
            Options options = options(seed, 3, Fault.BURST);
            SimCluster simulation = new SimCluster(options, null);
            simulation.run(1);
            while (simulation.steps() < Plan.STEPS) {
                simulation.stepLiveness(Long.MAX_VALUE);
                SimProcess process = simulation.process(1);
                more |= process != null && process.clients().outstanding() > options.outstandingMax + 40;
            }
        }
        assertThat(more).isTrue();
    }
}
