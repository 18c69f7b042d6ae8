package io.zab.testkit;

import io.zab.PeerId;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.testkit.internal.CapturedState;
import io.zab.testkit.model.Violation;
import io.zab.testkit.sim.Application;
import io.zab.testkit.sim.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Runs an application's state machines in one simulation and checks that their states are equal at equal zxids. Not
 * thread-safe.
 */
final class MachineWorkload<M extends StateMachine> implements Workload {
    private final Supplier<? extends M> fresh;
    private final Function<RandomGenerator, byte[]> requests;
    private final int payloadBytesMax;
    private final Function<M, CapturedState> capture;
    private final List<Consumer<? super M>> each;
    private final List<Consumer<? super List<M>>> atEnd;
    private final UnreadBytesWarning unreadBytes;

    /** Called once for each distinct applied transaction. */
    private final Runnable transactions;

    private final List<Transaction> history = new ArrayList<>();
    private final Map<Zxid, State> states = new LinkedHashMap<>();
    /** The state machine of each peer's latest process. */
    private final TreeMap<PeerId, GuardedMachine<M>> machines = new TreeMap<>();

    private record State(PeerId peer, CapturedState captured) {}

    MachineWorkload(
            Supplier<? extends M> fresh,
            Function<RandomGenerator, byte[]> requests,
            int payloadBytesMax,
            Function<M, CapturedState> capture,
            List<Consumer<? super M>> each,
            List<Consumer<? super List<M>>> atEnd,
            UnreadBytesWarning unreadBytes,
            Runnable transactions) {
        this.unreadBytes = unreadBytes;
        this.transactions = transactions;
        this.fresh = fresh;
        this.requests = requests;
        this.payloadBytesMax = payloadBytesMax;
        this.capture = capture;
        this.each = List.copyOf(each);
        this.atEnd = List.copyOf(atEnd);
    }

    UnreadBytesWarning unreadBytes() {
        return unreadBytes;
    }

    @Override
    public Application application(PeerId peer) {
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

    M fresh() {
        return callNonNull("stateMachine(...)", fresh::get);
    }

    CapturedState capture(M machine) {
        return callApplication("snapshot()", () -> capture.apply(machine));
    }

    void check(PeerId peer, M machine, Zxid after) {
        for (Consumer<? super M> check : each) {
            runCheck(() -> check.accept(machine), "peer " + peer + " after " + after);
        }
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
            if (frame.getClassName().equals(MachineWorkload.class.getName())) {
                break;
            }
            last = frame;
        }
        return last == null ? "yours" : last.getFileName() + ":" + last.getLineNumber();
    }

    /** Records a transaction the first time any peer applies it. */
    void applied(Transaction transaction) {
        if (history.isEmpty()
                || transaction.zxid().isAfter(history.get(history.size() - 1).zxid())) {
            history.add(transaction);
            transactions.run();
        }
    }

    /** Compares a peer's state with the first state recorded at the same zxid. */
    void compare(PeerId peer, Zxid at, CapturedState state) {
        State before = states.putIfAbsent(at, new State(peer, state));
        String difference = before == null ? null : state.difference(before.captured);
        if (before != null && difference != null) {
            throw new Violation(
                    "Determinism",
                    "peers",
                    "at " + at + " peer " + peer + " has a different state from peer " + before.peer + ": "
                            + difference + "; both have applied the same transactions. "
                            + GuardedMachine.ADVICE);
        }
    }

    // ---- End of the run

    @Override
    public void end() {
        if (!history.isEmpty()) {
            applyOnceMore(history.get(history.size() - 1).zxid());
        }
        List<M> rested = new ArrayList<>();
        machines.values().forEach(each -> rested.add(each.machine()));
        for (Consumer<? super List<M>> check : atEnd) {
            runCheck(() -> check.accept(rested), "at the end of the run");
        }
    }

    /**
     * Replays all transactions on a fresh instance, later and without snapshots. This exposes a dependence on the
     * clock, which the shadow instance misses because it applies at almost the same time.
     */
    private void applyOnceMore(Zxid last) {
        M again = fresh();
        history.forEach(transaction -> callApplication(
                "apply, during the replay after the run,", () -> again.apply(GuardedMachine.copyOf(transaction))));
        CapturedState state = capture(again);
        machines.forEach((peer, machine) -> {
            String difference = state.difference(capture(machine.machine()));
            if (!machine.at().isBefore(last) && difference != null) {
                throw new Violation(
                        "Determinism",
                        "once more",
                        "replaying all " + history.size()
                                + " transactions after the run gives a different state from peer " + peer + ": "
                                + difference + ". " + GuardedMachine.ADVICE);
            }
        });
    }
}
