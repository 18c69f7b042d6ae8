package io.zab.testkit.cluster;

import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.testkit.internal.CapturedState;
import io.zab.testkit.internal.Databases;
import io.zab.testkit.internal.ReorderWarning;
import io.zab.testkit.internal.Replica;
import io.zab.testkit.internal.SnapshotChecker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the snapshots of one node's state machine on new instances, so that the node is not changed. Not thread-safe. */
final class RestoreCheck extends SnapshotChecker<Replica> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TestCluster.class);

    /** The first transactions are applied once more at the end, so that the final state is used too. */
    private static final int REPEATED = 16;

    private static final String ADVICE =
            ". restore must rebuild the state as apply left it: with all fields, with modifiable"
                    + " collections, and in the same order. Codec.records returns sorted, unmodifiable maps and sets";

    /** The results of some transactions, and the state after them. */
    private record Outcome(List<String> results, CapturedState state) {}

    private final Databases databases = new Databases();
    private final int node;
    private final String name;
    private final Supplier<Replica> unopened;
    private final ReorderWarning reorders;
    private boolean warnedOfOrder;
    private boolean warned;
    private boolean mayHaveLocalState;

    RestoreCheck(int node, String name, Supplier<Replica> unopened, ReorderWarning reorders) {
        this.node = node;
        this.name = name;
        this.unopened = unopened;
        this.reorders = reorders;
    }

    /** Checks that the node's present state survives a restore. */
    void checkState(CapturedState state) {
        Replica copy = checkRestore(state.snapshot(), state);
        checkRestoreReplaces(copy, state.snapshot());
        if (!copy.isBuiltIn()) {
            checkRestoreClears(copy);
        }
    }

    /**
     * Applies the test's transactions in batches that grow with the state. A view is open during each batch, and a copy that
     * was restored just before it applies it too.
     */
    void replay(List<Transaction> transactions) {
        List<Transaction> history = withRepeats(transactions);
        Replica original = fresh();
        for (int from = 0, to = 1; from < history.size(); from = to, to = Math.min(history.size(), to + 1 + to / 16)) {
            // The test asks only about the present state, so an earlier one that cannot be copied is skipped.
            Supplier<byte[]> view = attempt(() -> holdView(original));
            CapturedState before = attempt(() -> capture(original));
            List<Transaction> batch = history.subList(from, to);
            List<String> results = attempt(() -> apply(original, batch));
            if (view != null) {
                var _ = view.get();
            }
            if (results == null) {
                // That proves nothing: the copy has no node, and lacks any state that came from a backup.
                return;
            }
            Outcome expected = attempt(() -> new Outcome(results, capture(original)));
            if (before != null && expected != null) {
                // A command may create or remove the object that has a transient field.
                mayHaveLocalState |=
                        before.mayHaveLocalState() || expected.state().mayHaveLocalState();
                checkRestoredCopy(before, batch, expected, history.subList(0, from));
            }
        }
    }

    /** A repeat gets a later zxid and the latest time, because a state may derive its order from them. */
    private static List<Transaction> withRepeats(List<Transaction> transactions) {
        List<Transaction> history = new ArrayList<>(transactions);
        for (Transaction early : transactions.subList(0, Math.min(REPEATED, transactions.size()))) {
            Transaction last = history.getLast();
            history.add(new Transaction(last.zxid().plus(1), early.proposer(), last.leaderTime(), early.payload()));
        }
        return history;
    }

    private void checkRestoredCopy(
            CapturedState before, List<Transaction> batch, Outcome expected, List<Transaction> earlier) {
        Replica copy = fresh();
        CapturedState restored = attempt(() -> {
            copy.restore(before.snapshot());
            return capture(copy);
        });
        String order = restored == null || warnedOfOrder ? null : before.orderDifference(restored);
        if (order != null) {
            warnedOfOrder = true;
            LOG.warn("A restore loses an order: {}. Restore it if a read uses it, or else write it sorted", order);
        }
        // A field that is created on first use may differ in an early state, and mean the same.
        AssertionError finding =
                restored == null ? null : compare(copy, batch, expected, before.difference(restored) == null);
        discard(copy);
        if (finding != null && isRepeatable(earlier, batch, expected)) {
            throw finding;
        }
    }

    /** Returns whether an instance without a restore has the expected outcome. Otherwise the restore is not the cause. */
    private boolean isRepeatable(List<Transaction> earlier, List<Transaction> batch, Outcome expected) {
        Replica control = fresh();
        boolean same =
                attempt(() -> apply(control, earlier)) != null && compare(control, batch, expected, true) == null;
        discard(control);
        return same;
    }

    private @Nullable AssertionError compare(Replica copy, List<Transaction> batch, Outcome expected, boolean states) {
        for (int i = 0; i < batch.size() && !Thread.currentThread().isInterrupted(); i++) {
            String command =
                    where() + "after a restore, apply of " + batch.get(i).zxid();
            String result;
            try {
                result = copy.resultOf(batch.get(i));
            } catch (RuntimeException | AssertionError e) {
                return new AssertionError(command + " threw " + e + ADVICE, e);
            }
            if (!result.equals(expected.results().get(i))) {
                String finding = command + " returned " + result + " instead of "
                        + expected.results().get(i) + ADVICE;
                if (!mayHaveLocalState) {
                    return new AssertionError(finding);
                } else if (!warned) {
                    warned = true;
                    LOG.warn("{}. Ignore this if the result comes from a field that is not replicated", finding);
                }
            }
        }
        String difference = states ? attempt(() -> expected.state().difference(capture(copy))) : null;
        return difference == null
                ? null
                : new AssertionError(where() + "the commands up to "
                        + batch.getLast().zxid() + " give another state after a restore: " + difference
                        + ADVICE);
    }

    private static List<String> apply(Replica replica, List<Transaction> transactions) {
        List<String> results = new ArrayList<>();
        for (Transaction transaction : transactions) {
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted");
            }
            results.add(replica.resultOf(transaction));
        }
        return results;
    }

    private static <T> @Nullable T attempt(Supplier<@Nullable T> step) {
        try {
            return step.get();
        } catch (RuntimeException | AssertionError _) {
            return null;
        }
    }

    @Override
    protected void onUncopyableInitialState(Throwable cause) {
        LOG.warn(
                "A new instance of {} cannot write and restore its snapshot, so a restore that does not clear may go"
                        + " undetected. A node may take a snapshot before the first command, so handle the initial state",
                name,
                cause);
    }

    @Override
    protected Replica fresh() {
        return databases.open(unopened.get());
    }

    @Override
    protected void discard(Replica replica) {
        databases.discard(replica);
    }

    @Override
    protected Replica replica(Replica replica) {
        return replica;
    }

    @Override
    protected Snapshot view(Replica replica) {
        return replica.snapshot().get();
    }

    @Override
    protected void restore(Replica replica, byte[] snapshot) {
        replica.restore(snapshot);
    }

    @Override
    protected CapturedState capture(Replica replica) {
        return new CapturedState(replica, reorders);
    }

    @Override
    protected AssertionError failure(Rule rule, String message) {
        return new AssertionError(where() + message);
    }

    private String where() {
        return "On node " + node + ", in " + name + ", ";
    }

    @Override
    public void close() {
        databases.close();
    }
}
