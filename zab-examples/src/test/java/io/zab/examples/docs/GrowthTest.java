package io.zab.examples.docs;

import static io.zab.examples.docs.SeatsProcesses.CLASS_PATH;
import static io.zab.examples.docs.SeatsProcesses.TUTORIAL;
import static io.zab.server.ChildJvm.JAVA;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.tools.machine.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Operates the production page's service with its JVM options, a large state, round trips of 20 ms and steady writes. For a
 * quicker run, pass {@code -Dzab.growth.mib=5}.
 */
@Tag("long")
@Timeout(value = 1500, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GrowthTest extends ProductionPage {
    private static final int STATE_MIB = Integer.getInteger("zab.growth.mib", 150);
    private static final int GUEST_BYTES = 8 << 10;
    private static final int STEADY_WRITERS = 8;
    private static final int BULK_WRITERS = 96;

    private final DelayedPorts network = new DelayedPorts(Duration.ofMillis(20));
    private final ExecutorService writers = Executors.newCachedThreadPool();
    private final AtomicInteger seats = new AtomicInteger();

    /** The audit line of each acknowledged booking. */
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    private List<Integer> bindPorts;
    private volatile String note = "";
    private volatile int nodes = 3;

    @AfterEach
    void stopLoad() throws IOException {
        writers.shutdownNow();
        network.close();
    }

    @Test
    void largeServiceKeepsItsWritesThroughAReleaseANewMachineNewVotersAndARestore() throws Exception {
        startCluster();
        fill();
        List<Future<?>> steady = repeat(STEADY_WRITERS, () -> bookNewSeat(16));
        endStep("the first release");

        classPath = processes.compile("second", CLASS_PATH, SecondRelease::edit, TUTORIAL, PAGE);
        restart(1);
        takeSnapshot(1); // The added map is still empty.
        restart(2, 3);
        note = "window";
        await("a booking with a note", () -> book("noted", "ann"));
        for (int id = 1; id <= 3; id++) {
            takeSnapshot(id);
        }
        endStep("the second release");

        stop(3);
        run("rm -r data/3");
        startReady(3);
        assertEachNodeHas(Set.copyOf(acknowledged));
        endStep("the new machine");

        editSettings("ZAB_PEERS=.*", block("ZAB_PEERS=").strip());
        startReady(4, 5);
        nodes = 5;
        addVoters("4,5");
        assertEachNodeHas(Set.copyOf(acknowledged));
        endStep("the new voters");

        Set<String> backedUp = takeBackup();
        loseAllDisksAndRestore();
        startReady(1, 2, 3, 4, 5);
        addVoters("2,3,4,5");
        assertEachNodeHas(backedUp);
        endStep("the restore");
        stopWriters(steady);
    }

    private void startCluster() throws Exception {
        bindPorts = FreePorts.find(5 + ports.size()).stream()
                .filter(port -> !ports.contains(port))
                .toList();
        for (int i = 0; i < 5; i++) {
            network.forward(ports.get(i), bindPorts.get(i));
        }
        editSettings("ZAB_JOIN_ONLY=true", "ZAB_JOIN_ONLY=false");
        startReady(1, 2, 3);
        editSettings("ZAB_JOIN_ONLY=false", "ZAB_JOIN_ONLY=true");
    }

    private void fill() throws Exception {
        List<Future<?>> bulk = repeat(BULK_WRITERS, () -> bookNewSeat(GUEST_BYTES));
        for (int mib = 1; mib <= STATE_MIB; mib++) {
            int count = (mib << 20) / GUEST_BYTES;
            await(mib + " MiB of seats", () -> acknowledged.size() >= count);
        }
        stopWriters(bulk);
    }

    /** Returns the bookings that the newest backup must have. A node without a backup writes one when it starts. */
    private Set<String> takeBackup() throws Exception {
        awaitBackup(4);
        awaitBackup(5);
        Set<String> before = Set.copyOf(acknowledged);
        stop(2);
        run("rm -r backups/*/node-2");
        startReady(2);
        awaitBackup(2);
        assertNoNodeHasExited();
        return before;
    }

    /** Saves the test from writing a whole snapshot interval. */
    private void takeSnapshot(int id) throws Exception {
        String command = "zab snapshot --timeout 120000 --server " + operatorPort(id);
        await(
                "a snapshot of node " + id,
                () -> run(command + " && echo taken || true").endsWith("taken\n"));
    }

    private void restart(int... ids) throws Exception {
        for (int id : ids) {
            awaitStatus(id, "/health/safe-to-restart");
            stop(id);
            startReady(id);
        }
    }

    private void endStep(String step) throws Exception {
        int before = acknowledged.size();
        await("writes after " + step, () -> acknowledged.size() > before + 100);
        awaitStatus(1, "/seats");
        assertNoNodeHasExited();
        System.out.println(LocalTime.now(ZoneOffset.UTC) + ": " + acknowledged.size() + " bookings after " + step);
    }

    private void assertEachNodeHas(Set<String> bookings) throws Exception {
        for (int id : processes.nodes.keySet()) {
            Set<String> missing = new HashSet<>(bookings);
            await("the audit of node " + id, () -> {
                var audit = send(id, "GET", "/audit");
                audit.body().lines().forEach(missing::remove);
                return audit.statusCode() == 200;
            });
            assertThat(missing).as("bookings that node %d has lost", id).isEmpty();
        }
    }

    private void assertNoNodeHasExited() throws Exception {
        for (int id : processes.nodes.keySet()) {
            if (!processes.nodes.get(id).isAlive()) {
                throw new AssertionError("Node " + id + " has exited:\n" + run("tail -n 30 " + id + ".log"));
            }
        }
    }

    private boolean bookNewSeat(int guestBytes) throws InterruptedException {
        String seat = "S" + seats.incrementAndGet();
        String guest = seat + "g".repeat(guestBytes - seat.length());
        // A failed booking may have been applied. Repeating it keeps the state at its intended size.
        while (!book(seat, guest)) {
            LockSupport.parkNanos(50_000_000);
        }
        return true;
    }

    private boolean book(String seat, String guest) throws InterruptedException {
        String sentNote = note;
        int id = 1 + ThreadLocalRandom.current().nextInt(nodes);
        try {
            var reply = send(id, "PUT", "/seats/" + seat + "/" + guest + "?" + sentNote);
            assertThat(reply.statusCode()).as("%s", reply.body()).isIn(200, 503);
            if (reply.statusCode() == 200) {
                acknowledged.add(SecondRelease.auditLine(seat, guest, sentNote));
            }
            return reply.statusCode() == 200;
        } catch (IOException _) {
            return false;
        }
    }

    private List<Future<?>> repeat(int threads, Callable<?> write) {
        List<Future<?>> started = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            started.add(writers.submit(() -> {
                while (!Thread.interrupted()) {
                    write.call();
                }
                return null;
            }));
        }
        return started;
    }

    /** Throws the failure of a writer that has ended by itself. */
    private static void stopWriters(List<Future<?>> started) throws Exception {
        for (Future<?> writer : started) {
            if (!writer.cancel(true)) {
                writer.get(1, TimeUnit.MINUTES);
            }
        }
    }

    @Override
    String launcher(int id) {
        return "ZAB_TRANSPORT_BIND_PORT=" + bindPorts.get(id - 1) + "\nexec \"" + JAVA + "\"";
    }

    @Override
    void stop(int id) throws InterruptedException {
        super.stop(id);
        assertThat(processes.nodes.get(id).exitValue())
                .as("the exit status of node %d after SIGTERM", id)
                .isEqualTo(143);
    }

    /** After the restore, one wait covers four full copies, of which the leader sends two at a time. */
    @Override
    Duration waitMax() {
        return Duration.ofMinutes(8);
    }

    @Override
    void await(String what, Callable<Boolean> condition) throws Exception {
        super.await(what, () -> {
            assertNoNodeHasExited();
            return condition.call();
        });
    }
}
