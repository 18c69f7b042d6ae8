package io.zab.testkit.cluster;

import io.zab.ScannedState;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.testkit.internal.Bytes;
import io.zab.testkit.internal.CapturedState;
import io.zab.testkit.internal.CrashChecker;
import io.zab.testkit.internal.Databases;
import io.zab.testkit.internal.ReorderWarning;
import io.zab.testkit.internal.Replica;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The assertions of a {@link TestCluster} about its nodes' states. */
final class ReplicaChecks {
    private static final Logger LOG = LoggerFactory.getLogger(TestCluster.class);
    private static final long REPLAY_SECONDS = 10;

    /** A database is slow to open, and the crash check has no result without the replay. */
    private static final long ON_DISK_SECONDS = 120;

    private record NodeState(int id, Zxid zxid, Map<String, CapturedState> states) {}

    private final ClusterNodes<?> nodes;
    private final ClusterWaits waits;
    private final ReorderWarning reorders = new ReorderWarning();

    ReplicaChecks(ClusterNodes<?> nodes, ClusterWaits waits) {
        this.nodes = nodes;
        this.waits = waits;
    }

    void assertAgree() {
        List<NodeState> all = captureAtOneZxid(this::captureForComparison);
        if (all.size() < 2) {
            throw new IllegalStateException("Only one node runs, so there is nothing to compare. Start another");
        }
        for (int i = 1; i < all.size(); i++) {
            for (NodeState earlier : all.subList(0, i)) {
                assertAgree(earlier, all.get(i));
            }
        }
    }

    /** The rows alone decide about a scanned database, and may not fit into the heap. */
    private CapturedState captureForComparison(Replica replica) {
        Snapshot rows = replica.machine() instanceof ScannedState state ? state.replicaContents() : null;
        return rows == null ? new CapturedState(replica, reorders) : new CapturedState(Bytes.hashOf(rows));
    }

    private void assertAgree(NodeState first, NodeState second) {
        first.states().forEach((name, one) -> {
            CapturedState other = second.states().get(name);
            if (other == null) {
                return;
            }
            String difference = one.contentsDifference(other);
            ScannedState scanned = scannedState(first.id(), name);
            if (scanned != null && !one.hasSameDigest(other)) {
                difference = firstOtherRow(first.id(), second.id(), name) + ". " + scanned.replicaAdvice();
            } else if (scanned == null && difference == null && !one.hasSameDigest(other)) {
                difference = one.difference(other);
            }
            if (difference != null) {
                throw new AssertionError(
                        "Nodes " + first.id() + " and " + second.id() + " disagree on " + name + " at " + first.zxid()
                                + ": " + difference + ". apply must depend only on the state and the transaction");
            }
        });
    }

    private @Nullable ScannedState scannedState(int node, String name) {
        for (Replica replica : Replica.allOf(nodes.incarnation(node).builder())) {
            if (replica.name().equals(name) && replica.machine() instanceof ScannedState state) {
                return state;
            }
        }
        return null;
    }

    private String firstOtherRow(int first, int second, String name) {
        String[] one = rowsOf(first, name);
        String[] other = rowsOf(second, name);
        int at = Arrays.mismatch(one, other);
        return at < 0
                ? "the rows differ"
                : "node " + first + " has " + one[at] + ", but node " + second + " has " + other[at];
    }

    private String[] rowsOf(int node, String name) {
        ScannedState state = scannedState(node, name);
        return nodes.incarnation(node)
                .node()
                .readLocal(() -> {
                    List<String> rows = new ArrayList<>();
                    if (state != null) {
                        state.replicaRows(rows::add);
                    }
                    rows.add("no further row");
                    return rows.toArray(String[]::new);
                })
                .join();
    }

    void assertSurviveRestore() {
        for (NodeState node : captureAtOneZxid(replica -> new CapturedState(replica, reorders))) {
            for (Replica replica : Replica.allOf(nodes.incarnation(node.id()).builder())) {
                Supplier<Replica> unopened = () -> unopened(node.id(), replica.name());
                try (RestoreCheck check = new RestoreCheck(node.id(), replica.name(), unopened, reorders)) {
                    check.checkState(Objects.requireNonNull(node.states().get(replica.name())));
                }
                if (!replica.isBuiltIn()) {
                    replayInTime(replica, history -> {
                        try (RestoreCheck check = new RestoreCheck(node.id(), replica.name(), unopened, reorders)) {
                            check.replay(history);
                        }
                    });
                }
            }
        }
    }

    void assertSurviveCrash() {
        waits.awaitConverged();
        // The check starts from an empty database, so nodes with the same code would give the same result.
        Set<Class<?>> checked = new HashSet<>();
        for (ZabNode running : nodes.running()) {
            int node = running.status().id().value();
            for (Replica replica : Replica.allOf(nodes.incarnation(node).builder())) {
                if (replica.isOnDisk() && checked.add(replica.machine().getClass())) {
                    replayInTime(replica, history -> checkCrashes(node, replica.name(), history));
                }
            }
        }
        if (checked.isEmpty()) {
            throw new IllegalStateException(
                    "No running node has a state machine that implements OnDiskState. Use assertStateSurvivesRestore");
        }
    }

    private void checkCrashes(int node, String name, List<Transaction> history) {
        try (Databases databases = new Databases()) {
            if (!new CrashChecker(databases, () -> unopened(node, name), reorders).check(history)) {
                throw new IllegalStateException("No command changed a copy of " + name
                        + ", so a crash would prove nothing. Propose some first");
            }
        } catch (AssertionError e) {
            throw new AssertionError("On node " + node + ", in " + name + ", " + e.getMessage(), e.getCause());
        }
    }

    private Replica unopened(int node, String name) {
        return Replica.allOf(nodes.setUpUnstarted(node)).stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElseThrow(() -> new AssertionError("The setup function no longer adds " + name));
    }

    /** Passes the test's transactions to a check on another thread, because a repeated {@code apply} may block on a side effect. */
    private void replayInTime(Replica replica, Consumer<List<Transaction>> replay) {
        List<Transaction> history = nodes.transactions().of(replica);
        FutureTask<Boolean> check = new FutureTask<>(() -> replay.accept(history), true);
        Thread.ofPlatform().daemon().name("zab-test-replay").start(check);
        long seconds = replica.isOnDisk() ? ON_DISK_SECONDS : REPLAY_SECONDS;
        try {
            check.get(seconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            String late =
                    "A copy of " + replica.name() + " did not apply the test's transactions within " + seconds + " s";
            if (replica.isOnDisk()) {
                throw new AssertionError(late + ". Check whether it blocks, or propose fewer commands", e);
            }
            LOG.warn("{}, so a snapshot of live state may go undetected. Check whether apply blocks", late);
        } catch (InterruptedException e) {
            throw Polling.interrupted("a copy of " + replica.name(), e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } finally {
            check.cancel(true);
        }
    }

    /** Repeats the capture if a write, such as a session's renewal, arrives meanwhile. */
    private List<NodeState> captureAtOneZxid(Function<Replica, CapturedState> capture) {
        return waits.poll("all running nodes to rest at one zxid", ClusterWaits.WAIT, () -> {
            waits.awaitConverged();
            List<CompletableFuture<NodeState>> reads = nodes.running().stream()
                    .map(node -> capture(node.status().id().value(), capture))
                    .toList();
            List<NodeState> all = new ArrayList<>();
            for (CompletableFuture<NodeState> read : reads) {
                all.add(read.get(ClusterWaits.WAIT.toSeconds(), TimeUnit.SECONDS));
            }
            return all.stream().map(NodeState::zxid).distinct().count() == 1 ? all : null;
        });
    }

    private CompletableFuture<NodeState> capture(int id, Function<Replica, CapturedState> capture) {
        Incarnation<?> running = nodes.incarnation(id);
        List<Replica> replicas = Replica.allOf(running.builder());
        return running.node().readLocal(() -> {
            Map<String, CapturedState> states = new LinkedHashMap<>();
            replicas.forEach(replica -> states.put(replica.name(), capture.apply(replica)));
            return new NodeState(id, running.node().status().appliedZxid(), states);
        });
    }
}
