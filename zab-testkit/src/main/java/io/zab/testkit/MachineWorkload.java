package io.zab.testkit;

import io.zab.PeerId;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.testkit.internal.Bytes;
import io.zab.testkit.internal.CapturedState;
import io.zab.testkit.internal.CrashChecker;
import io.zab.testkit.internal.Databases;
import io.zab.testkit.internal.ReorderWarning;
import io.zab.testkit.internal.Replica;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Application;
import io.zab.testkit.internal.sim.Workload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs an application's state machines in one simulation and checks that their states are equal at equal zxids. Not
 * thread-safe.
 */
final class MachineWorkload<M extends StateMachine> implements Workload, AutoCloseable {
    private static final int SHOWN_COMMANDS = 5;
    private static final int SHOWN_CHARS_MAX = 200;

    private final Supplier<? extends M> fresh;
    private final Function<RandomGenerator, byte[]> requests;
    private final int payloadBytesMax;
    private final @Nullable Function<M, byte[]> digest;
    private final List<Consumer<? super M>> each;
    private final List<Consumer<? super List<M>>> atEnd;
    private final ReorderWarning reorders;

    /** Called once for each distinct applied transaction. */
    private final Runnable transactions;

    private final Databases databases = new Databases();
    private final CrashChecker crashes;
    private final List<Transaction> history = new ArrayList<>();
    private final Map<Zxid, State> states = new LinkedHashMap<>();
    /** The state machine of each peer's latest process. */
    private final TreeMap<PeerId, GuardedMachine<M>> machines = new TreeMap<>();

    private record State(PeerId peer, CapturedState captured) {}

    MachineWorkload(
            Supplier<? extends M> fresh,
            Function<RandomGenerator, byte[]> requests,
            int payloadBytesMax,
            @Nullable Function<M, byte[]> digest,
            List<Consumer<? super M>> each,
            List<Consumer<? super List<M>>> atEnd,
            ReorderWarning reorders,
            Runnable transactions) {
        this.reorders = reorders;
        this.crashes = new CrashChecker(databases, () -> unopened().replica(), reorders);
        this.transactions = transactions;
        this.fresh = fresh;
        this.requests = requests;
        this.payloadBytesMax = payloadBytesMax;
        this.digest = digest;
        this.each = List.copyOf(each);
        this.atEnd = List.copyOf(atEnd);
    }

    @Override
    public Application application(PeerId peer) {
        GuardedMachine<M> ended = machines.remove(peer);
        if (ended != null) {
            ended.discard();
        }
        GuardedMachine<M> machine = new GuardedMachine<>(this, peer);
        machines.put(peer, machine);
        return machine;
    }

    @Override
    public byte[] request(RandomGenerator random, int bytesMax) {
        byte[] request = callNonNull("requests(...)", () -> requests.apply(random));
        if (request.length > payloadBytesMax) {
            throw new Violation(
                    "Requests",
                    "size",
                    "requests(...) returned " + request.length + " bytes; payloadBytesMax is " + payloadBytesMax
                            + ": raise it or generate smaller payloads");
        }
        return request;
    }

    /** Calls application code and attributes any exception to the application rather than the library. */
    static <T> T callApplication(String what, Supplier<T> call) {
        try {
            return call.get();
        } catch (Violation e) {
            throw e;
        } catch (RuntimeException | Error e) {
            throw thrown(what, e);
        }
    }

    /** Like {@link #callApplication}, but also rejects a null result. */
    @SuppressWarnings("ConstantConditions") // application code may return null
    static <T> T callNonNull(String what, Supplier<T> call) {
        T answer = callApplication(what, call);
        if (answer == null) {
            throw new Violation("StateMachine", "null", what + " returned null");
        }
        return answer;
    }

    static Violation thrown(String what, Throwable e) {
        Violation violation = new Violation("StateMachine", "throws", what + " threw " + e);
        violation.initCause(e);
        return violation;
    }

    // ---- Used by GuardedMachine

    private Instance<M> unopened() {
        return Instance.of(callNonNull("stateMachine(...)", fresh::get));
    }

    Instance<M> fresh() {
        Instance<M> instance = unopened();
        return instance.with(callDatabase(() -> databases.open(instance.replica())));
    }

    /** Returns a new instance that has opened the database of {@code running}. */
    Instance<M> restart(Instance<M> running) {
        Instance<M> next = unopened();
        return next.with(callDatabase(() -> crashes.restart(running.replica(), next.replica())));
    }

    void discard(Instance<M> instance) {
        callDatabase(() -> databases.discard(instance.replica()));
    }

    private void commit(Instance<M> instance) {
        callDatabase(() -> databases.commit(instance.replica()));
    }

    private static void callDatabase(Runnable call) {
        var _ = callDatabase(() -> {
            call.run();
            return true;
        });
    }

    private static <T> T callDatabase(Supplier<T> call) {
        return callApplication("the on-disk state machine", () -> {
            try {
                return call.get();
            } catch (Violation e) {
                throw e;
            } catch (AssertionError finding) {
                Violation violation = new Violation("StateMachine", "database", String.valueOf(finding.getMessage()));
                violation.initCause(finding);
                throw violation;
            }
        });
    }

    CapturedState capture(Instance<M> instance) {
        commit(instance);
        Function<M, byte[]> own = digest;
        M machine = instance.machine();
        if (own != null) {
            return new CapturedState(callNonNull("digest(...)", () -> own.apply(machine)));
        }
        Replica replica = instance.replica();
        return callApplication(
                "snapshot()",
                () -> machine instanceof TypedAdapter || replica.isOnDisk()
                        ? new CapturedState(replica, reorders)
                        : new CapturedState(Bytes.ofSnapshot(machine)));
    }

    void check(PeerId peer, Instance<M> instance, Zxid after) {
        for (Consumer<? super M> check : each) {
            commit(instance);
            runCheck(() -> check.accept(instance.machine()), "peer " + peer + " after " + after);
        }
    }

    /** Lists the last commands up to a zxid, one per line. */
    String commandsUntil(Zxid last, M machine) {
        List<Transaction> applied =
                history.stream().filter(one -> !one.zxid().isAfter(last)).toList();
        if (applied.isEmpty()) {
            return "No command had been applied.\n";
        }
        int first = Math.max(0, applied.size() - SHOWN_COMMANDS);
        StringBuilder lines = new StringBuilder(
                first == 0
                        ? "The commands:\n"
                        : "The last " + SHOWN_COMMANDS + " of " + applied.size() + " commands:\n");
        for (Transaction transaction : applied.subList(first, applied.size())) {
            byte[] payload = new byte[transaction.payload().limit()];
            transaction.payload().get(0, payload);
            String text = machine instanceof TypedAdapter<?> typed
                    ? typed.describe(ByteBuffer.wrap(payload))
                    : Bytes.show(payload);
            String shown = text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
            lines.append("  ")
                    .append(transaction.zxid())
                    .append("  ")
                    .append(shown)
                    .append('\n');
        }
        return lines.toString();
    }

    private static void runCheck(Runnable check, String where) {
        try {
            check.run();
        } catch (RuntimeException | Error e) {
            Violation violation = new Violation("Check", line(e), where + ": " + e.getMessage());
            violation.initCause(e);
            throw violation;
        }
    }

    /** Returns the source line of the failed check. Failures on different lines count as different failures. */
    private static String line(Throwable e) {
        StackTraceElement last = null;
        for (StackTraceElement frame : e.getStackTrace()) {
            if (frame.getClassName().equals(MachineWorkload.class.getName())
                    || frame.getClassName().equals(TypedSimulationBuilder.class.getName())) {
                break;
            }
            last = frame;
        }
        return last == null ? "yours" : last.getFileName() + ":" + last.getLineNumber();
    }

    /** Records a transaction the first time any peer applies it. */
    void applied(Transaction transaction) {
        if (history.isEmpty() || transaction.zxid().isAfter(history.getLast().zxid())) {
            history.add(transaction);
            transactions.run();
        }
    }

    /** Compares a peer's state with the first state recorded at the same zxid. */
    void compare(PeerId peer, Zxid at, CapturedState state, String advice) {
        State before = states.putIfAbsent(at, new State(peer, state));
        String difference = before == null ? null : state.difference(before.captured);
        if (before != null && difference != null) {
            throw new Violation(
                    "Determinism",
                    "peers",
                    "at " + at + " peer " + peer + " has a different state from peer " + before.peer + ": "
                            + difference + "; both have applied the same transactions. "
                            + advice);
        }
    }

    // ---- End of the run

    @Override
    public void end() {
        Zxid last = history.isEmpty() ? Zxid.NONE : history.getLast().zxid();
        try {
            checkAtEnd(last);
        } catch (Violation e) {
            M any = machines.firstEntry().getValue().instance().machine();
            throw e.context().isEmpty() ? e.withContext(commandsUntil(last, any)) : e;
        }
    }

    private void checkAtEnd(Zxid last) {
        if (!history.isEmpty()) {
            if (machines.firstEntry().getValue().instance().replica().isOnDisk()) {
                var _ = callDatabase(() -> crashes.check(history));
            }
            applyOnceMore(last);
        }
        List<M> rested = new ArrayList<>();
        for (GuardedMachine<M> guarded : machines.values()) {
            commit(guarded.instance());
            rested.add(guarded.instance().machine());
        }
        for (Consumer<? super List<M>> check : atEnd) {
            runCheck(() -> check.accept(rested), "at the end of the run");
        }
    }

    /**
     * Replays all transactions on a fresh instance, later and without snapshots. This exposes a dependence on the
     * clock, which the shadow instance misses because it applies at almost the same time.
     */
    private void applyOnceMore(Zxid last) {
        Instance<M> again = fresh();
        history.forEach(transaction -> callApplication(
                "apply, during the replay after the run,", () -> again.replica().resultOf(transaction)));
        CapturedState state = capture(again);
        machines.forEach((peer, machine) -> {
            String difference = state.difference(capture(machine.instance()));
            if (!machine.at().isBefore(last) && difference != null) {
                throw machine.explain(new Violation(
                        "Determinism",
                        "once more",
                        "replaying all " + history.size()
                                + " transactions after the run gives a different state from peer " + peer + ": "
                                + difference + ". " + machine.advice()));
            }
        });
    }

    /** Closes and deletes all databases. */
    @Override
    public void close() {
        databases.close();
    }
}
