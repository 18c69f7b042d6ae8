package io.zab.testkit;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.testkit.model.Mix;
import io.zab.testkit.model.Violation;
import io.zab.testkit.sim.Application;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Detects nondeterminism by running a state machine next to a shadow instance. Both apply the same transactions, but
 * the shadow is periodically replaced by one restored from a snapshot. Their results and states must be equal.
 */
final class GuardedMachine<M extends StateMachine> implements Application {
    static final String ADVICE =
            "Check the state machine for clocks, random numbers, HashSet or HashMap iteration order, identity hashes,"
                    + " static fields, and state that the snapshot omits";

    /** Small enough that every run replaces the shadow, large enough that the state changes in between. */
    private static final int FRESH_SHADOW_EVERY = 7;

    private final MachineWorkload<M> workload;
    private final PeerId peer;
    private final M machine;
    private M shadow;
    private Zxid at = Zxid.NONE;
    private int applied;

    GuardedMachine(MachineWorkload<M> workload, PeerId peer) {
        this.workload = workload;
        this.peer = peer;
        this.machine = workload.fresh();
        this.shadow = workload.fresh();
    }

    M machine() {
        return machine;
    }

    /** Returns the last zxid included in the state. */
    Zxid at() {
        return at;
    }

    /** Copies the transaction so that each reader has its own buffer position. */
    static Transaction copyOf(Transaction transaction) {
        return new Transaction(
                transaction.zxid(),
                transaction.proposer(),
                transaction.leaderTime(),
                transaction.payload().asReadOnlyBuffer());
    }

    @Override
    public byte[] apply(Transaction transaction) {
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
        at = transaction.zxid();
        if (!Arrays.equals(result, other)) {
            throw nondeterminism(
                    "twin",
                    "apply of " + at + " returned " + Arrays.toString(result) + " on one instance and "
                            + Arrays.toString(other) + " on another with the same history");
        }
        if (++applied % FRESH_SHADOW_EVERY == 0) {
            freshShadow(snapshotOf(machine));
        }
        workload.check(peer, machine, at);
        return result;
    }

    @SuppressWarnings("ConstantConditions") // application code may return null
    private byte[] apply(M to, Transaction transaction) {
        byte[] result;
        try {
            result = to.apply(copyOf(transaction));
        } catch (RuntimeException | Error e) {
            throw MachineWorkload.thrown(where() + " apply of " + transaction.zxid(), e);
        }
        if (result == null) {
            throw new Violation(
                    "StateMachine",
                    "apply",
                    where() + " apply of " + transaction.zxid() + " returned null; return an empty array instead");
        }
        return result;
    }

    private void freshShadow(byte[] snapshot) {
        shadow = workload.fresh();
        restore(shadow, snapshot);
        byte[] again = snapshotOf(shadow);
        if (workload.snapshotsAreDigests() && !Arrays.equals(snapshot, again)) {
            throw nondeterminism(
                    "snapshot",
                    "an instance restored from the snapshot at " + at + " writes a different snapshot: "
                            + Bytes.difference(snapshot, again));
        }
    }

    @Override
    public long digest(Zxid now) {
        at = now;
        byte[] state = workload.digest(machine);
        byte[] other = workload.digest(shadow);
        if (!Arrays.equals(state, other)) {
            throw nondeterminism(
                    "twin",
                    "at " + at + " two instances with the same history have different states: "
                            + Bytes.difference(state, other));
        }
        workload.compare(peer, at, state);
        return Mix.in(0, ByteBuffer.wrap(state));
    }

    @Override
    public Snapshot snapshot() {
        byte[] now = snapshotOf(machine);
        Snapshot view = MachineWorkload.callApplication("snapshot()", machine::snapshot);
        Zxid taken = at;
        return out -> {
            byte[] later = MachineWorkload.callApplication("writeTo of a snapshot", () -> Bytes.written(view));
            if (!isSame(now, later)) {
                throw new Violation(
                        "StateMachine",
                        "snapshot",
                        where() + " the snapshot of " + taken + " changed before it was written: "
                                + Bytes.difference(now, later)
                                + ". snapshot() must return an immutable view or a copy,"
                                + " because apply continues during the write");
            }
            out.write(later);
        };
    }

    /** Whether two snapshots hold the same state: equal bytes, or equal custom digests. */
    private boolean isSame(byte[] snapshot, byte[] other) {
        return Arrays.equals(snapshot, other)
                || !workload.snapshotsAreDigests() && Arrays.equals(digestOf(snapshot), digestOf(other));
    }

    private byte[] digestOf(byte[] snapshot) {
        M restored = workload.fresh();
        restore(restored, snapshot);
        return workload.digest(restored);
    }

    private static byte[] snapshotOf(StateMachine machine) {
        return MachineWorkload.callApplication("snapshot()", () -> Bytes.ofSnapshot(machine));
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        byte[] snapshot = in.readAllBytes();
        restore(machine, snapshot);
        freshShadow(snapshot);
        if (!Arrays.equals(workload.digest(machine), workload.digest(shadow))) {
            throw nondeterminism(
                    "restore",
                    "a used and a fresh instance differ after restoring the same snapshot: restore() must"
                            + " replace the whole state");
        }
    }

    private void restore(M to, byte[] snapshot) {
        RestoreInput in = new RestoreInput(snapshot);
        try {
            to.restore(new DataInputStream(in));
        } catch (IOException | RuntimeException | Error e) {
            throw MachineWorkload.thrown(where() + " restore of its own snapshot of " + snapshot.length + " bytes", e);
        }
        workload.unreadBytes().report(to, in.available(), snapshot.length);
    }

    private String where() {
        return "peer " + peer + ":";
    }

    private Violation nondeterminism(String how, String what) {
        return new Violation("Determinism", how, where() + " " + what + ". " + ADVICE);
    }
}
