package io.zab.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.testkit.internal.CapturedState;
import io.zab.testkit.internal.RestoreInput;
import io.zab.testkit.internal.SnapshotChecker;
import io.zab.testkit.model.Mix;
import io.zab.testkit.model.Violation;
import io.zab.testkit.sim.Application;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;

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
    private final Checker checker = new Checker();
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
                    "apply of " + at + " returned " + show(result) + " on one instance and " + show(other)
                            + " on another with the same history");
        }
        if (++applied % FRESH_SHADOW_EVERY == 0) {
            checker.checkRestoreClears(shadow);
            shadow = checker.checkRestore(checker.snapshotOf(machine), workload.capture(machine));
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

    private String show(byte[] result) {
        return machine instanceof TypedAdapter ? new String(result, UTF_8) : Arrays.toString(result);
    }

    @Override
    public long digest(Zxid now) {
        at = now;
        CapturedState state = workload.capture(machine);
        String difference = state.difference(workload.capture(shadow));
        if (difference != null) {
            throw nondeterminism(
                    "twin", "at " + at + " two instances with the same history have different states: " + difference);
        }
        workload.compare(peer, at, state);
        return Mix.in(0, ByteBuffer.wrap(state.fingerprint()));
    }

    @Override
    public Snapshot snapshot() {
        Supplier<byte[]> view = checker.holdView(machine);
        return out -> out.write(view.get());
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        byte[] snapshot = in.readAllBytes();
        checker.checkRestoreReplaces(machine, snapshot);
        shadow = checker.checkRestore(snapshot, workload.capture(machine));
    }

    private final class Checker extends SnapshotChecker<M> {
        @Override
        protected M fresh() {
            return workload.fresh();
        }

        @Override
        protected Snapshot view(M of) {
            return MachineWorkload.callNonNull("snapshot()", of::snapshot);
        }

        @Override
        protected byte[] write(Snapshot view) {
            return MachineWorkload.callApplication("writeTo of a snapshot()", () -> super.write(view));
        }

        @Override
        protected void restore(M to, byte[] snapshot) {
            RestoreInput in = new RestoreInput(snapshot);
            try {
                to.restore(new DataInputStream(in));
            } catch (IOException | RuntimeException | Error e) {
                throw MachineWorkload.thrown(
                        where() + " restore of its own snapshot of " + snapshot.length + " bytes", e);
            }
            workload.unreadBytes().report(to, in.available(), snapshot.length);
        }

        @Override
        protected CapturedState capture(M of) {
            return workload.capture(of);
        }

        @Override
        protected AssertionError failure(Rule rule, String message) {
            String what = "at " + at + " " + message;
            return switch (rule) {
                case VIEW_IS_UNCHANGING -> new Violation("StateMachine", "snapshot", where() + " " + what);
                case RESTORE_IS_COMPLETE -> nondeterminism("snapshot", what);
                case RESTORE_REPLACES -> new Violation("Determinism", "restore", where() + " " + what);
            };
        }
    }

    private String where() {
        return "peer " + peer + ":";
    }

    private Violation nondeterminism(String how, String what) {
        return new Violation("Determinism", how, where() + " " + what + ". " + ADVICE);
    }
}
