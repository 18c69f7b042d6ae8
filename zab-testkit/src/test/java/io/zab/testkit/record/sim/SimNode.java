package io.zab.testkit.record.sim;

import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.protocol.Outcome.NotApplied;
import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.RecordState;
import io.zab.record.state.StateFormat;
import io.zab.record.state.Verdict;
import io.zab.record.update.Attempt;
import io.zab.record.update.Driver;
import io.zab.record.update.Outcome;
import io.zab.record.update.Proposer;
import io.zab.record.update.Run;
import io.zab.record.update.Update;
import io.zab.testkit.internal.sim.ProcessClient;
import io.zab.testkit.internal.sim.ProcessHost;
import io.zab.testkit.record.sim.SimUpdate.End;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** The record of one simulated process. It does for a {@link Proposer} what {@code Updater} does, and wakes it no more often. */
final class SimNode implements ProcessClient, Driver<Store> {
    private static final long HOP_NANOS = 300_000;
    private static final long POLL_NANOS = 20 * RecordRun.MILLISECOND;
    private static final long GRACE_NANOS = 200 * RecordRun.MILLISECOND;
    private static final long ROUND_NANOS = 100 * RecordRun.MILLISECOND;
    private static final Throwable REFUSED = new NotAppliedException("Not applied");
    private static final Throwable UNKNOWN = new OutcomeUnknownException("Outcome unknown");

    final List<SimUpdate> open = new ArrayList<>();

    /** The commands that have ended without a verdict. */
    int failedCommands;

    private final RecordRun run;
    private final Deque<SimUpdate> arrivals = new ArrayDeque<>();
    private final Deque<Runnable> reports = new ArrayDeque<>();

    private final List<Runnable> verdicts = new ArrayList<>();

    /** What the current step sends once its functions have taken their time. */
    private final List<Runnable> outbox = new ArrayList<>();

    private ProcessHost host;
    private Proposer<Store> proposer;
    private RecordState head = RecordState.EMPTY;
    private Verdict lastVerdict;
    private long numbers;
    private long busyNanos;
    private long timers;
    private int version = 1;
    private boolean format2;
    private boolean renewing;
    private boolean closing;
    private boolean stepping;
    private boolean woken;
    private boolean awaitsState;
    private boolean awaitsWins;

    SimNode(RecordRun run) {
        this.run = run;
    }

    int id() {
        return host.peer().value();
    }

    boolean isRunning() {
        return !host.isDead() && !closing;
    }

    boolean isReady() {
        return isRunning() && host.readyEpoch() != 0;
    }

    // ---- Callers

    /** @param runNanos the time that each run of the program takes */
    SimUpdate submit(Program program, long runNanos, long waitNanos) {
        SimUpdate update =
                new SimUpdate(this, ++numbers, program, runNanos, host.clock() + waitNanos, run.model.revision());
        open.add(update);
        arrivals.add(update);
        host.after(waitNanos, update::isOpen);
        host.after(waitNanos + GRACE_NANOS, update::abandon);
        run.note(id(), "call " + update);
        wake();
        return update;
    }

    void cancelAny() {
        if (!open.isEmpty()) {
            run.count(Activity.CANCELLATIONS);
            open.get(run.random.nextInt(open.size())).abandon();
        }
    }

    /** Another thread can cancel an update while a function runs. */
    void onRun(SimUpdate update) {
        busyNanos += update.runNanos;
        if (run.isFaulty() && run.oneIn(run.cancelsOneIn)) {
            cancelAny();
        }
    }

    void end(SimUpdate update, End end) {
        if (open.remove(update)) {
            update.end = end;
            run.note(id(), update + " " + end);
            run.onEnd(update);
            update.onEnd.accept(end);
        }
    }

    // ---- The record's thread

    private void wake() {
        woken = true;
        if (!stepping) {
            stepping = true;
            boolean late = run.isFaulty() && run.oneIn(50);
            host.after(run.random.nextLong(late ? 10 * POLL_NANOS : HOP_NANOS), this::step);
        }
    }

    private void step() {
        if (closing) {
            return;
        }
        woken = false;
        awaitsState = true;
        awaitsWins = true;
        while (!reports.isEmpty()) {
            reports.remove().run();
        }
        if (run.isActivated() && run.oneIn(3)) {
            version = 2;
        }
        format2 |= run.isFormat2Agreed() && (!run.isFaulty() || run.oneIn(3));
        if (!renewing && proposer.renewal().isNeeded()) {
            renewing = true;
            renewLater();
        }
        long paused = open.isEmpty() && !proposer.awaitsTurn() ? Proposer.IDLE : POLL_NANOS;
        long wait = isReady() ? proposer.advance(head) : paused;
        long busy = busyNanos;
        busyNanos = 0;
        host.after(busy, () -> endStep(proposer.hasParked() ? Math.min(wait, POLL_NANOS) : wait));
    }

    private void endStep(long wait) {
        if (closing) {
            return;
        }
        outbox.forEach(Runnable::run);
        outbox.clear();
        stepping = false;
        awaitsState = proposer.awaitsTurn();
        awaitsWins = awaitsState || proposer.hasReturned() || !arrivals.isEmpty();
        long timer = ++timers;
        if (woken || wait == 0) {
            wake();
        } else if (wait != Proposer.IDLE) {
            host.after(wait, () -> {
                if (timer == timers) {
                    wake();
                }
            });
        }
    }

    /** Stands for the protocol's rounds, which go on while a function runs. */
    private void renewLater() {
        host.after(run.random.nextLong(ROUND_NANOS), () -> {
            if (!closing && proposer.renewal().isDue(head.turns(), host.clock())) {
                run.check(format2, "Format", "a renewal precedes format 2");
                host.propose(PatchFormat.encode(Patch.RENEWAL), RecordRun.SECOND, () -> {}, _ -> {});
            }
            renewing = !closing && proposer.renewal().isNeeded() && head.turns().contains(id());
            if (renewing) {
                renewLater();
            }
        });
    }

    private void report(Runnable outcome) {
        reports.add(outcome);
        wake();
    }

    // ---- Driver

    @Override
    public long nanoTime() {
        return host.clock() + busyNanos;
    }

    @Override
    public int payloadBytesMax() {
        return run.payloadBytesMax;
    }

    @Override
    public int activeVersion() {
        return version;
    }

    @Override
    public boolean isFormat2Active() {
        return format2;
    }

    @Override
    public long renewalGapNanos() {
        return ROUND_NANOS;
    }

    @Override
    public Update<Store> poll() {
        return arrivals.poll();
    }

    @Override
    public void propose(Attempt<Store> attempt) {
        byte[] command = attempt.command();
        run.check(command.length <= payloadBytesMax(), "PayloadLimit", "a command has %d bytes", command.length);
        Patch patch = decode(ByteBuffer.wrap(command));
        run.check(format2 || command[1] == 1, "Format", "a command has format 2 before all nodes can apply it");
        run.model.onProposed(patch, attempt);
        run.note(
                id(),
                "propose " + patch.id() + " with "
                        + attempt.runs().stream().map(Run::update).toList());
        outbox.add(() -> send(attempt));
    }

    /** Few commands would otherwise meet a full node, outlast their deadline or be covered by a snapshot. */
    private void send(Attempt<Store> attempt) {
        long start = host.clock();
        long waitNanos = Math.max(0, attempt.deadlineNanos() - start);
        if (failsOnce()) {
            onFailure(attempt, true);
        } else if (failsOnce()) {
            run.count(Activity.LOST_RESULTS);
            host.propose(attempt.command(), waitNanos, () -> {}, _ -> {});
            host.after(run.random.nextLong(POLL_NANOS >> run.random.nextInt(6)), () -> onFailure(attempt, false));
        } else {
            host.propose(
                    attempt.command(),
                    waitNanos,
                    () -> {
                        Verdict verdict = lastVerdict;
                        complete(() -> onVerdict(attempt, verdict, host.clock() - start));
                    },
                    outcome -> onFailure(attempt, outcome instanceof NotApplied));
        }
    }

    private boolean failsOnce() {
        return run.isFaulty() && run.oneIn(run.failsOneIn);
    }

    /** The state can be ahead of the verdicts, which keep their order. */
    private void complete(Runnable verdict) {
        verdicts.add(verdict);
        if (verdicts.size() == 1) {
            host.after(run.isFaulty() && run.oneIn(4) ? run.random.nextLong(5 * POLL_NANOS) : 0, () -> {
                verdicts.forEach(Runnable::run);
                verdicts.clear();
            });
        }
    }

    private void onVerdict(Attempt<Store> attempt, Verdict verdict, long tookNanos) {
        if (verdict != Verdict.WON) {
            report(() -> proposer.onLost(attempt, tookNanos));
            return;
        }
        answer(attempt.runs());
        reports.add(() -> proposer.onWon(attempt, tookNanos));
        if (awaitsWins || attempt.runs().stream().anyMatch(each -> each.outcome() instanceof Outcome.Parked)) {
            wake();
        }
    }

    private void onFailure(Attempt<Store> attempt, boolean notApplied) {
        failedCommands++;
        report(notApplied ? () -> proposer.onNotApplied(attempt, REFUSED) : () -> proposer.onUnknown(attempt, UNKNOWN));
    }

    @Override
    public void readBarrier(Object token, long deadlineNanos) {
        outbox.add(() -> {
            Runnable failed = () -> report(() -> proposer.onBarrier(token, head, REFUSED));
            if (failsOnce()) {
                failed.run();
                return;
            }
            host.read(
                    Math.max(0, deadlineNanos - host.clock()),
                    () -> report(() -> proposer.onBarrier(token, head, null)),
                    _ -> failed.run());
        });
    }

    @Override
    public void answer(List<Run<Store>> runs) {
        for (Run<Store> each : runs) {
            SimUpdate update = (SimUpdate) each.update();
            switch (each.outcome()) {
                case Outcome.Parked _ -> run.count(Activity.PARKED_UPDATES);
                case Outcome.Threw _ -> run.count(Activity.EXCEPTIONS);
                case Outcome.TooLarge _ -> run.count(Activity.TOO_LARGE_UPDATES);
                case Outcome.Returned _, Outcome.Refused _ -> {}
            }
            if (update.end == null && !(each.outcome() instanceof Outcome.Parked)) {
                run.model.onAnswer(each, head);
                end(update, End.ANSWERED);
            }
        }
    }

    @Override
    public void fail(List<Update<Store>> updates, Throwable failure) {
        End end = failure instanceof NotAppliedException ? End.NOT_APPLIED : End.UNKNOWN;
        updates.forEach(update -> end((SimUpdate) update, end));
    }

    // ---- State machine

    private static Patch decode(ByteBuffer command) {
        try {
            return PatchFormat.decode(command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public byte[] apply(Transaction transaction) {
        ByteBuffer command = transaction.payload().duplicate();
        command.getLong(); // The simulator's request number.
        if (command.hasRemaining()) {
            RecordState.Applied applied = run.apply(head, decode(command), transaction);
            head = applied.state();
            lastVerdict = applied.verdict();
            onChange();
        }
        return new byte[0];
    }

    private void onChange() {
        if (awaitsState) {
            wake();
        }
    }

    @Override
    public Snapshot snapshot() {
        RecordState state = head;
        return out -> StateFormat.write(state, out);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        head = StateFormat.read(in);
        onChange();
    }

    @Override
    public long digest(Zxid at) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            StateFormat.write(head, new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Arrays.hashCode(bytes.toByteArray());
    }

    // ---- Events of the process

    @Override
    public void start(ProcessHost started) {
        host = started;
        proposer = new Proposer<>(RecordRun.SCHEMA, this, id(), run.random.nextLong());
        run.onStart(this);
    }

    @Override
    public void onLeading(long epoch) {}

    @Override
    public void onNotLeading() {}

    @Override
    public void onFollowerSync(int peer) {}

    @Override
    public void onClosing() {
        closing = true;
        List.copyOf(open).forEach(SimUpdate::abandon);
    }
}
