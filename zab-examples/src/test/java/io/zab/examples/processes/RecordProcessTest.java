package io.zab.examples.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Kills and pauses three {@link BankNode} processes that all write one key. One of them is 100 ms away from the others. */
@Tag("long")
@Timeout(900)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "There is no SIGSTOP")
class RecordProcessTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final int DISTANT = 3;
    private static final Duration DISTANCE = Duration.ofMillis(100);
    private static final int TRANSFERS = 12;

    /** An acknowledged transfer, with the host's monotonic clock at its call and its answer. */
    private record Done(int node, String name, long ticket, long called, long answered, boolean leads) {}

    private final Map<Integer, ChildJvm> processes = new TreeMap<>();
    private final Map<Integer, DistantPort> distantPorts = new TreeMap<>();
    private List<Integer> ports;
    private int launches;

    // Guarded by this.
    private final List<Done> done = new ArrayList<>();
    private final Set<String> refused = new HashSet<>();
    private final List<Long> audits = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final NavigableMap<Long, String> ledger = new TreeMap<>();
    private Long total;
    private int unknown;

    @TempDir
    Path directory;

    @Test
    void transfersApplyOnceAndInOrderAndNoNodeStarvesUnderKillsAndPauses() throws Exception {
        ports = FreePorts.find(IDS.size());
        for (int id : IDS) {
            distantPorts.put(id, new DistantPort(ports.get(id - 1), DISTANCE));
        }
        for (int id : IDS) {
            launch(id);
        }
        int leader = awaitTransfers("at first", IDS);
        pause(leader);
        leader = awaitTransfers("after the leader's pause", IDS);
        restart(leader);
        for (int id : IDS) {
            awaitTransfers("before the pause of node " + id, IDS);
            pause(id);
            awaitTransfers("before the kill of node " + id, IDS);
            restart(id);
        }
        awaitTransfers("before all are killed", IDS);
        killAll();
        for (int id : IDS) {
            launch(id);
        }
        awaitTransfers("after all were killed", IDS);

        for (int id : IDS) {
            checkLedgerOf(id);
        }
        checkOutcomes();
    }

    private void pause(int id) throws IOException, InterruptedException {
        processes.get(id).signal("STOP");
        awaitTransfers("while node " + id + " is paused", others(id));
        processes.get(id).signal("CONT");
    }

    private void restart(int id) throws IOException, InterruptedException {
        kill(id);
        awaitTransfers("while node " + id + " is dead", others(id));
        launch(id);
    }

    private static List<Integer> others(int id) {
        return IDS.stream().filter(other -> other != id).toList();
    }

    private synchronized void checkLedgerOf(int id) throws IOException, InterruptedException {
        List<Done> earlier = List.copyOf(done);
        ledger.clear();
        total = null;
        OutputStream in = processes.get(id).process().getOutputStream();
        in.write('\n');
        in.flush();
        await("the ledger of node " + id, () -> total != null);

        assertThat(total).isZero();
        assertThat(ledger.lastKey()).as("the last of consecutive tickets").isEqualTo(ledger.size());
        assertThat(ledger.values()).doesNotHaveDuplicates().noneMatch(refused::contains);
        assertThat(earlier).allMatch(each -> each.name().equals(ledger.get(each.ticket())), "is in the ledger");
    }

    private synchronized void checkOutcomes() {
        assertThat(errors).isEmpty();
        assertThat(audits).isNotEmpty().containsOnly(0L);
        done.sort(Comparator.comparingLong(Done::ticket));
        Done latestCall = done.getFirst();
        for (Done each : done) {
            assertThat(each.answered() - latestCall.called())
                    .as("%s has a higher ticket than %s, so it was answered after that call", each, latestCall)
                    .isPositive();
            latestCall = each.called() - latestCall.called() > 0 ? each : latestCall;
        }
        System.out.println("Transfers by node: "
                + done.stream().collect(Collectors.groupingBy(Done::node, Collectors.counting())) + "; "
                + refused.size() + " not applied, " + unknown + " unknown, " + audits.size() + " audits");
    }

    @AfterEach
    void stop() throws IOException, InterruptedException {
        killAll();
        for (DistantPort port : distantPorts.values()) {
            port.close();
        }
    }

    private void killAll() throws InterruptedException {
        processes.values().forEach(ChildJvm::kill);
        for (int id : List.copyOf(processes.keySet())) {
            kill(id);
        }
    }

    private void kill(int id) throws InterruptedException {
        ChildJvm jvm = processes.remove(id);
        jvm.kill();
        jvm.awaitExit();
    }

    private void launch(int id) throws IOException {
        String peers = IDS.stream()
                .map(peer -> peer + "=" + RecipeNode.HOST + ":"
                        + ((id == DISTANT) != (peer == DISTANT)
                                ? distantPorts.get(peer).port()
                                : ports.get(peer - 1)))
                .collect(Collectors.joining(","));
        String name = id + "." + ++launches;
        ChildJvm jvm = new ChildJvm(
                System.getProperty("java.class.path"),
                BankNode.class.getName(),
                List.of("" + id, peers, directory.resolve("data-" + id).toString(), name),
                directory.resolve(name + ".log"),
                true);
        processes.put(id, jvm);
        Thread.ofPlatform().daemon().start(() -> read(id, jvm));
    }

    private void read(int id, ChildJvm jvm) {
        try (BufferedReader out = jvm.process().inputReader(UTF_8)) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                record(id, line);
            }
        } catch (IOException e) {
            System.out.println("The output of node " + id + " has ended: " + e);
        }
    }

    private synchronized void record(int id, String line) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case "DONE" ->
                done.add(new Done(
                        id,
                        words[1],
                        Long.parseLong(words[2]),
                        Long.parseLong(words[3]),
                        Long.parseLong(words[4]),
                        Boolean.parseBoolean(words[5])));
            case "REFUSED" -> refused.add(words[1]);
            case "UNKNOWN" -> unknown++;
            case "AUDIT" -> audits.add(Long.parseLong(words[1]));
            case "ENTRY" -> ledger.put(Long.parseLong(words[1]), words[2]);
            case "TOTAL" -> total = Long.parseLong(words[1]);
            default -> errors.add(line);
        }
        notifyAll();
    }

    /** Waits until each of these nodes has completed some further transfers, and returns the node that last reported leading. */
    private synchronized int awaitTransfers(String when, List<Integer> ids) throws InterruptedException {
        int earlier = done.size();
        await(
                "transfers of the nodes " + ids + " " + when,
                () -> ids.stream()
                        .allMatch(id -> done.stream()
                                        .skip(earlier)
                                        .filter(each -> each.node() == id)
                                        .count()
                                >= TRANSFERS));
        return done.reversed().stream()
                .filter(Done::leads)
                .findFirst()
                .orElseThrow()
                .node();
    }

    private synchronized void await(String what, BooleanSupplier condition) throws InterruptedException {
        long until = System.nanoTime() + ChildJvm.DEADLINE.toNanos();
        while (!condition.getAsBoolean()) {
            long left = until - System.nanoTime();
            assertThat(left)
                    .as(() -> "time left for " + what + "\n"
                            + processes.values().stream().map(ChildJvm::logTail).toList())
                    .isPositive();
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }
}
