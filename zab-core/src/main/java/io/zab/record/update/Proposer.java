package io.zab.record.update;

import io.zab.NotAppliedException;
import io.zab.codec.RecordSchema;
import io.zab.protocol.Invariant;
import io.zab.record.state.Chain;
import io.zab.record.state.Patch;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.RecordState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs one node's updates in their order, proposes their effects, and runs them again if they lose. One thread uses it.
 *
 * <p>It is this loop, cut at each wait:
 *
 * <pre>
 * do {
 *     batch = the functions' reads and writes on the latest state    // fill
 *     won = batch has writes ? the log's verdict on it               // send, then onWon or onLost
 *             : its reads still hold after a read barrier            // onBarrier
 * } while (!won);                                                    // giveBack
 * answer the callers
 * </pre>
 *
 * <p>A batch does not wait for the commands in flight. It runs on their writes, and then wins only if they all do. The {@link Phase}
 * says when it may.
 *
 * <p><b>Invariants:</b> every run sees a state that some serial order has, even if it will lose. A caller learns an outcome only
 * once the log or a barrier has confirmed what its run read. A function runs again only if the writes of its last run, and those
 * of all later updates, can never be applied.
 */
public final class Proposer<S> {
    /** The result of {@link #advance} if only an update, an outcome or a new state can give it work. */
    public static final long IDLE = Long.MAX_VALUE;

    private static final long MILLISECOND = 1_000_000;
    private static final long TURN_NANOS_MIN = 250 * MILLISECOND;

    /** A command that has waited for an election says nothing about the next one. */
    private static final long ROUND_TRIP_NANOS_MAX = 5_000 * MILLISECOND;

    /** A batch takes no further function after this time, so that slow ones do not hold back the answers before them. */
    private static final long BATCH_NANOS = 20 * MILLISECOND;

    private static final String UNCONFIRMED =
            "Not applied: the update changed nothing, but this node could not confirm what"
                    + " it read, and later updates may have been applied. Retrying is safe";

    /** @param covered how many of the batch's runs preceded the barrier */
    private record Barrier<S>(Batch<S> batch, int covered) {}

    private final RecordSchema<S> schema;
    private final Driver<S> driver;
    private final int self;
    private final TurnWait turnWait;
    private final TurnRenewal renewal;

    /** The updates to run before any new one. */
    private final Deque<Update<S>> returned = new ArrayDeque<>();

    /** Those of them whose barrier has completed, so that the applied state may answer them. */
    private final Set<Update<S>> confirmed = Collections.newSetFromMap(new IdentityHashMap<>());

    private final List<Run<S>> parked = new ArrayList<>();
    private final List<Attempt<S>> inFlight = new ArrayList<>();

    private Phase phase = Phase.PIPELINING;

    /** Present exactly while the phase is {@link Phase#READING}. */
    private @Nullable Barrier<S> barrier;

    private long nextId;
    private long roundTripNanos;

    /** @param firstId a random number, so that no command builds on one of an earlier process */
    public Proposer(RecordSchema<S> schema, Driver<S> driver, int self, long firstId) {
        this.schema = schema;
        this.driver = driver;
        this.self = self;
        this.turnWait = new TurnWait(self);
        this.renewal = new TurnRenewal(self);
        this.nextId = firstId;
    }

    /**
     * Runs and sends at most one batch.
     *
     * @param head this node's applied state, read after the last outcome was reported
     * @return the nanoseconds after which to call it again, or {@link #IDLE}
     */
    public long advance(RecordState head) {
        unpark();
        if (phase == Phase.DRAINING && inFlight.isEmpty()) {
            enter(Phase.PIPELINING);
        }
        if (!hasCapacity()) {
            return IDLE;
        }
        long wait = awaitsTurn() ? turnWait.remainingNanos(head.turns(), driver.nanoTime()) : 0;
        if (wait > 0) {
            return wait;
        }
        // A node in the queue always sends a command, because its reservation would otherwise last a whole turn.
        boolean queued = awaitsTurn() && head.turns().contains(self);
        Overlay unapplied = unapplied(head);
        if (unapplied == null) {
            return IDLE;
        }
        Batch<S> batch = barrier != null ? barrier.batch : new Batch<>(unapplied, driver.isFormat2Active());
        boolean ran = fill(batch);
        if (queued || batch.writes() || (!inFlight.isEmpty() && !batch.runs.isEmpty())) {
            leave(Phase.READING, Phase.PIPELINING);
            send(batch, queued);
            return 0;
        }
        leave(Phase.RETRYING, Phase.PIPELINING);
        if (phase == Phase.PIPELINING && !batch.runs.isEmpty()) {
            enter(Phase.READING);
            barrier = new Barrier<>(batch, batch.runs.size());
            driver.readBarrier(batch, latestDeadline(batch.runs));
        }
        return ran ? 0 : IDLE;
    }

    private void enter(Phase next) {
        Invariant.check(phase.mayBecome(next), "a record's proposer went from %s to %s", phase, next);
        Invariant.check(
                inFlight.isEmpty() || next == Phase.DRAINING || next == Phase.RETRYING,
                "a record's proposer began %s with commands in flight",
                next);
        phase = next;
        barrier = null;
        if (next != Phase.RETRYING) {
            renewal.end();
        }
    }

    /** Does nothing in another phase. */
    private void leave(Phase old, Phase next) {
        if (phase == old) {
            enter(next);
        }
    }

    /** Returns whether a new state can give it work. */
    public boolean awaitsTurn() {
        return phase == Phase.RETRYING;
    }

    /** Returns whether it holds updates that are to run again. */
    public boolean hasReturned() {
        return !returned.isEmpty();
    }

    public boolean hasParked() {
        return !parked.isEmpty();
    }

    /** Fails the updates that wait for a version. */
    public void failParked(Throwable failure) {
        driver.fail(updatesOf(parked), failure);
        parked.clear();
    }

    private boolean hasCapacity() {
        long bytes = 0;
        for (Attempt<S> attempt : inFlight) {
            bytes += attempt.command().length;
        }
        return inFlight.isEmpty()
                || (phase == Phase.PIPELINING
                        && inFlight.size() < Chain.LENGTH_MAX
                        && bytes < driver.payloadBytesMax());
    }

    /**
     * Returns the writes in flight that the state lacks. A command that it includes must not hide what other nodes have written since.
     *
     * @return null if one of those commands is stale. With its writes, a function could see a state that no serial order has
     */
    private @Nullable Overlay unapplied(RecordState head) {
        Chain won = head.chains().get(self);
        Overlay layers = new Overlay(head);
        Chain own = null;
        for (Attempt<S> attempt : inFlight) {
            if (won == null || won.lastId() - attempt.patch.id() < 0 || won.lastId() - nextId >= 0) {
                own = layers.isEmpty() ? head.chainOf(attempt.patch, self) : own;
                if (own == null || !attempt.isCurrent(layers, own)) {
                    return null;
                }
                layers.push(attempt.layer);
            }
        }
        return layers;
    }

    /** Returns whether it has run a function. */
    private boolean fill(Batch<S> batch) {
        int bytesMax = driver.payloadBytesMax() - PatchFormat.HEADER_BYTES;
        int version = driver.activeVersion();
        long start = driver.nanoTime();
        long elapsed = 0;
        boolean ran = false;
        List<Run<S>> answered = new ArrayList<>();
        Admission<S> admission = new Admission<>(driver.capacity(), batch, bytesMax);
        while (admission.isOpen() && elapsed < BATCH_NANOS) {
            Update<S> update = returned.isEmpty() ? driver.poll() : returned.removeFirst();
            if (update == null) {
                break;
            }
            boolean mayAnswer =
                    !confirmed.isEmpty() && confirmed.remove(update) && batch.runs.isEmpty() && !batch.chained;
            if (update.isOpen()) {
                Run<S> run = admission.check(Run.of(update, schema, batch, bytesMax, version));
                if (mayAnswer && !run.writes()) {
                    answered.add(run);
                } else if (!admission.add(run)) {
                    returned.addFirst(update);
                }
                ran = true;
                elapsed = driver.nanoTime() - start;
            }
        }
        batch.runNanos += elapsed;
        answer(answered);
        return ran;
    }

    private void send(Batch<S> batch, boolean queued) {
        List<Run<S>> runs = batch.runs;
        Layer layer = batch.layer;
        int sent = 0;
        while (sent < runs.size()
                && (!runs.get(sent).writes() || runs.get(sent).update().markSent())) {
            sent++;
        }
        if (sent < runs.size()) {
            // An update has ended since it ran, and the later ones may have read its writes.
            giveBack(runs.subList(sent + 1, runs.size()));
            runs = runs.subList(0, sent);
            layer = new Layer();
            for (Run<S> run : runs) {
                run.parts().forEach(layer::add);
            }
            layer.growthBytes = Growth.boundOf(layer.parts(batch.below));
            layer.onlyDeletes = batch.layer.onlyDeletes;
            if (runs.isEmpty() && !queued) {
                return;
            }
        }
        Invariant.check(
                phase == Phase.PIPELINING || (phase == Phase.RETRYING && inFlight.isEmpty()),
                "a record's proposer sent a command while %s",
                phase);
        long now = driver.nanoTime();
        long deadline = runs.isEmpty() ? now + ROUND_TRIP_NANOS_MAX : latestDeadline(runs);
        long turnNanos = Math.max(TURN_NANOS_MIN, Math.min(2 * (batch.runNanos + roundTripNanos), deadline - now));
        int turnMillis = (int) (Math.min(turnNanos, askedTurnNanosMax()) / MILLISECOND);
        Patch patch = new Patch(nextId++, batch.chained, batch.base.revision(), turnMillis, layer.parts(batch.below));
        Attempt<S> attempt = new Attempt<>(patch, layer, runs, deadline, turnNanos);
        inFlight.add(attempt);
        driver.propose(attempt);
    }

    /** Only format 2 can renew a turn. */
    private long askedTurnNanosMax() {
        long renewable = Math.max(TurnRenewal.TURN_NANOS_MAX, TurnRenewal.RENEWALS_PER_TURN * driver.renewalGapNanos());
        return driver.isFormat2Active() ? renewable + 2 * roundTripNanos : Integer.MAX_VALUE * MILLISECOND;
    }

    /** It is the one part that another thread uses. */
    public TurnRenewal renewal() {
        return renewal;
    }

    private long latestDeadline(List<Run<S>> runs) {
        long latest = runs.getFirst().update().deadlineNanos();
        for (Run<S> run : runs) {
            latest += Math.max(0, run.update().deadlineNanos() - latest);
        }
        return latest;
    }

    // ---- Outcomes

    /** @param tookNanos the time from the proposal to its result */
    public void onWon(Attempt<S> attempt, long tookNanos) {
        roundTripNanos = Math.min(tookNanos, ROUND_TRIP_NANOS_MAX);
        if (inFlight.remove(attempt)) {
            leave(Phase.RETRYING, Phase.DRAINING);
            park(attempt.runs());
        }
    }

    /** Reports any other verdict. */
    public void onLost(Attempt<S> attempt, long tookNanos) {
        roundTripNanos = Math.min(tookNanos, ROUND_TRIP_NANOS_MAX);
        if (abandonFrom(attempt)) {
            enter(Phase.RETRYING);
            if (attempt.turnNanos / MILLISECOND > attempt.patch.turnMillis() && driver.isFormat2Active()) {
                renewal.begin(attempt.turnNanos);
            } else {
                renewal.end();
            }
            giveBack(attempt.runs());
        }
    }

    /** Reports that the command was not applied, and never will be. */
    public void onNotApplied(Attempt<S> attempt, Throwable failure) {
        if (abandonFrom(attempt)) {
            enter(Phase.DRAINING);
            driver.fail(updatesOf(attempt.runs()), failure);
        }
    }

    /** Reports that the command may have won, or may still win. Each later one then needs its own verdict. */
    public void onUnknown(Attempt<S> attempt, Throwable failure) {
        if (inFlight.remove(attempt)) {
            enter(Phase.DRAINING);
            // An update without writes may run again only if no later one can have taken effect.
            List<Run<S>> runs = attempt.runs();
            int ended = runs.size();
            while (attempt.patch.id() == nextId - 1
                    && ended > 0
                    && !runs.get(ended - 1).writes()) {
                ended--;
            }
            giveBack(runs.subList(ended, runs.size()));
            for (Run<S> run : runs.subList(0, ended)) {
                driver.fail(List.of(run.update()), run.writes() ? failure : new NotAppliedException(UNCONFIRMED));
            }
        }
    }

    /**
     * Forgets a command that cannot win, and the later ones that build on it. Returns false if it was forgotten before.
     */
    private boolean abandonFrom(Attempt<S> attempt) {
        int index = inFlight.indexOf(attempt);
        if (index < 0) {
            return false;
        }
        while (inFlight.size() > index + 1) {
            giveBack(inFlight.removeLast().runs());
        }
        inFlight.removeLast();
        return true;
    }

    /**
     * Reports the end of a read barrier.
     *
     * @param head this node's applied state, read after the barrier has completed
     */
    public void onBarrier(Object token, RecordState head, @Nullable Throwable failure) {
        if (barrier == null || !barrier.batch.equals(token)) {
            return; // A command has carried its runs.
        }
        Batch<S> batch = barrier.batch;
        int covered = barrier.covered;
        enter(Phase.PIPELINING);
        List<Run<S>> before = batch.runs.subList(0, covered);
        giveBack(batch.runs.subList(covered, batch.runs.size()));
        if (failure != null) {
            driver.fail(updatesOf(before), failure);
        } else if (head.isCurrent(batch.layer.parts(batch.below), batch.base.revision()) && !hasFreedSpace(batch)) {
            answer(before);
        } else {
            giveBack(before);
            confirmed.addAll(updatesOf(before));
        }
    }

    /** A refusal must not miss a deletion that another node had completed before the call. */
    private boolean hasFreedSpace(Batch<S> batch) {
        return batch.refusedAtFreeBytes != Long.MAX_VALUE && driver.capacity().freeBytes() > batch.refusedAtFreeBytes;
    }

    private void answer(List<Run<S>> runs) {
        if (!runs.isEmpty()) {
            driver.answer(runs);
            park(runs);
        }
    }

    private void park(List<Run<S>> runs) {
        for (Run<S> run : runs) {
            if (run.outcome() instanceof Outcome.Parked(int version)) {
                run.update().markParked(version);
                parked.add(new Run<>(run.update(), run.outcome(), List.of(), 0, false));
            }
        }
    }

    private void unpark() {
        if (!parked.isEmpty()) {
            int active = driver.activeVersion();
            parked.removeIf(run -> !run.update().isOpen()
                    || (run.outcome() instanceof Outcome.Parked(int version)
                            && version <= active
                            && returned.add(run.update())));
        }
    }

    /** Puts updates back before all that wait, in their order. */
    private void giveBack(List<Run<S>> runs) {
        for (Run<S> run : runs.reversed()) {
            run.update().markUnsent();
            returned.addFirst(run.update());
        }
    }

    private List<Update<S>> updatesOf(List<Run<S>> runs) {
        return runs.stream().map(Run::update).toList();
    }
}
