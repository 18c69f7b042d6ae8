package io.zab.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.storage.RestoreFailures;
import io.zab.testkit.internal.CapturedState;
import io.zab.testkit.internal.Replica;
import io.zab.testkit.internal.SnapshotChecker;
import io.zab.testkit.internal.model.Mix;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Application;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects nondeterminism by running a state machine next to a shadow instance. Both apply the same transactions, but
 * the shadow is periodically replaced by one restored from a snapshot. Their results and states must be equal. An on-disk state
 * machine is also periodically replaced by an instance that opens its database.
 */
final class GuardedMachine<M extends StateMachine> implements Application {
    private static final String SOURCES =
            "clocks, random numbers, HashSet or HashMap iteration order, identity hashes and static fields";

    /** Small enough that every run replaces the shadow, large enough that the state changes in between. */
    private static final int FRESH_SHADOW_EVERY = 7;

    private static final int RESTART_EVERY = 11;

    private final MachineWorkload<M> workload;
    private final PeerId peer;
    private final Checker checker = new Checker();
    private Instance<M> machine;
    private Instance<M> shadow;
    private Zxid at = Zxid.NONE;
    private int applied;

    // Where each instance last lost the state that only its fields held.
    private @Nullable Zxid restoredAt;
    private @Nullable Zxid shadowRestoredAt;
    private @Nullable Zxid reopenedAt;

    /** Whether a restore has begun whose zxid is not known yet. */
    private boolean restoring;

    GuardedMachine(MachineWorkload<M> workload, PeerId peer) {
        this.workload = workload;
        this.peer = peer;
        this.machine = workload.fresh();
        this.shadow = workload.fresh();
    }

    Instance<M> instance() {
        return machine;
    }

    void discard() {
        workload.discard(machine);
        workload.discard(shadow);
    }

    /** Returns the last zxid included in the state. */
    Zxid at() {
        return at;
    }

    /** Copies the transaction so that each reader has its own buffer position. */
    private static Transaction copyOf(Transaction transaction) {
        return new Transaction(
                transaction.zxid(),
                transaction.proposer(),
                transaction.leaderTime(),
                transaction.payload().asReadOnlyBuffer());
    }

    @Override
    public byte[] apply(Transaction transaction) {
        at = transaction.zxid();
        return explaining(() -> applyToBoth(transaction));
    }

    private byte[] applyToBoth(Transaction transaction) {
        ByteBuffer payload = transaction.payload();
        // Skip the simulator's eight-byte request number.
        Transaction theirs = new Transaction(
                transaction.zxid(),
                transaction.proposer(),
                transaction.leaderTime(),
                payload.slice(Long.BYTES, payload.remaining() - Long.BYTES));
        workload.applied(theirs);
        byte[] result = apply(machine, theirs);
        byte[] other = apply(shadow, theirs);
        if (!Arrays.equals(result, other)) {
            throw nondeterminism(
                    "twin",
                    "apply of " + at + " returned " + show(result) + " on one instance and " + show(other)
                            + " on another with the same history");
        }
        if (++applied % FRESH_SHADOW_EVERY == 0) {
            shadowRestoredAt = at;
            checker.checkRestoreClears(shadow);
            replaceShadow(checker.snapshotOf(machine));
        }
        if (applied % RESTART_EVERY == 0 && machine.replica().isOnDisk()) {
            machine = workload.restart(machine);
            reopenedAt = at;
        }
        workload.check(peer, machine, at);
        return result;
    }

    private void replaceShadow(byte[] snapshot) {
        Instance<M> old = shadow;
        shadow = checker.checkRestore(snapshot, workload.capture(machine));
        workload.discard(old);
    }

    private byte[] apply(Instance<M> to, Transaction transaction) {
        byte[] result;
        try {
            result = (byte[]) to.replica().applier().apply(copyOf(transaction));
        } catch (RuntimeException | Error e) {
            // The first instance has applied the same transaction.
            boolean afterRestore = to.equals(shadow) && shadowRestoredAt != null;
            throw MachineWorkload.thrown(
                    where() + (afterRestore ? " only after a restore," : "") + " apply of " + transaction.zxid(), e);
        }
        if (result == null) {
            throw new Violation(
                    "StateMachine",
                    "apply",
                    where() + " apply of " + transaction.zxid() + " returned null; return an empty array instead");
        }
        return result;
    }

    private String show(byte[] result) {
        return machine.machine() instanceof TypedAdapter ? new String(result, UTF_8) : Arrays.toString(result);
    }

    @Override
    public long digest(Zxid now) {
        at = now;
        if (restoring) {
            restoring = false;
            restoredAt = now;
            shadowRestoredAt = now;
        }
        return explaining(this::compareStates);
    }

    private long compareStates() {
        CapturedState state = workload.capture(machine);
        String difference = state.difference(workload.capture(shadow));
        if (difference != null) {
            throw nondeterminism(
                    "twin", "at " + at + " two instances with the same history have different states: " + difference);
        }
        workload.compare(peer, at, state, advice());
        return Mix.in(0, ByteBuffer.wrap(state.fingerprint()));
    }

    @Override
    public Snapshot snapshot() {
        Supplier<byte[]> view = explaining(() -> checker.holdView(machine));
        return out -> out.write(explaining(view));
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        byte[] snapshot = in.readAllBytes();
        restoring = true;
        var _ = explaining(() -> {
            checker.checkRestoreReplaces(machine, snapshot);
            replaceShadow(snapshot);
            return true;
        });
    }

    private <T> T explaining(Supplier<T> step) {
        try {
            return step.get();
        } catch (Violation e) {
            throw explain(e);
        }
    }

    /** Adds the last commands, and what had happened to this peer's instances. */
    Violation explain(Violation violation) {
        String restored =
                restoredAt == null ? "had not restored a snapshot" : "had restored a snapshot at " + restoredAt;
        return violation.withContext(workload.commandsUntil(at, machine.machine())
                + "Peer " + peer + " " + (restoring ? "was restoring a snapshot" : restored) + "."
                + (reopenedAt == null ? "" : " It had reopened its database at " + reopenedAt + ".")
                + (shadowRestoredAt == null ? "" : " Its second instance had restored one at " + shadowRestoredAt + ".")
                + "\n");
    }

    /** Returns the likely causes of a difference between two instances. */
    String advice() {
        if (shadowRestoredAt == null) {
            return "Check the state machine for " + SOURCES;
        }
        return "Check that snapshot writes and restore sets every field, and keeps the order of collections"
                + (reopenedAt == null ? "" : ", and that open rebuilds every cache") + ". Otherwise look for "
                + SOURCES;
    }

    private final class Checker extends SnapshotChecker<Instance<M>> {
        @Override
        protected Instance<M> fresh() {
            return workload.fresh();
        }

        @Override
        protected void discard(Instance<M> instance) {
            workload.discard(instance);
        }

        @Override
        protected Replica replica(Instance<M> of) {
            return of.replica();
        }

        @Override
        protected Snapshot view(Instance<M> of) {
            return MachineWorkload.callNonNull("snapshot()", of.replica().snapshot());
        }

        @Override
        protected byte[] write(Snapshot view) {
            return MachineWorkload.callApplication("writeTo of a snapshot()", () -> super.write(view));
        }

        @Override
        protected void restore(Instance<M> to, byte[] snapshot) {
            long unread;
            try {
                unread = to.replica().load(snapshot);
            } catch (IOException | RuntimeException | Error e) {
                // A typed state machine's restore has explained its failure already.
                String what = e instanceof AssertionError && to.machine() instanceof TypedAdapter
                        ? String.valueOf(e.getMessage())
                        : "restore of " + to.replica().name() + " cannot read its own snapshot of " + snapshot.length
                                + " bytes: " + RestoreFailures.explain(e);
                Violation violation = new Violation("StateMachine", "throws", where() + " " + what);
                violation.initCause(e);
                throw violation;
            }
            if (unread > 0) {
                throw new Violation(
                        "StateMachine", "throws", where() + " " + to.replica().describeUnread(unread));
            }
        }

        @Override
        protected CapturedState capture(Instance<M> of) {
            return workload.capture(of);
        }

        @Override
        protected AssertionError failure(Rule rule, String message) {
            String what = "at " + at + " " + message;
            return switch (rule) {
                case VIEW_IS_UNCHANGING -> new Violation("StateMachine", "snapshot", where() + " " + what);
                case RESTORE_IS_COMPLETE -> new Violation("Determinism", "snapshot", where() + " " + what);
                case RESTORE_REPLACES -> new Violation("Determinism", "restore", where() + " " + what);
            };
        }
    }

    private String where() {
        return "peer " + peer + ":";
    }

    private Violation nondeterminism(String how, String what) {
        return new Violation("Determinism", how, where() + " " + what + ". " + advice());
    }
}
