package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.AttemptCommand;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Counts the crashes of messages, isolates those that may have caused them, and keeps the causes of dead letters until
 * {@link MessageNotes} does. A crash is a delivery that ended because its consumer died or was cut off. The tables are empty before mount version 3.
 *
 * <p>A session holds at most one isolated message, and gets no other message of that queue meanwhile. Unless {@link
 * DeliveryLimits} covers the take, only a crash in isolation can make a dead letter, so a message that kills its
 * process takes no others along.
 */
public final class AttemptState extends RecipeState<AttemptCommand> {
    /** Most crashes have other causes, and isolating all that a killed node held would slow the queue down. */
    private static final int CRASHES_BEFORE_ISOLATION = 2;
    /** How long an isolated message holds its queue up for running handlers, which may never return. */
    private static final long DRAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** This much of a cause is not charged, because a message must be able to die while the state is full. */
    private static final int FREE_CAUSE_CHARS = MessageNotes.SHORT_CAUSE_CHARS;

    static final int CRASH_ROW_BYTES = 64;
    private static final int ISOLATION_ROW_BYTES = 88;

    /**
     * @param draining whether the message waits for a session that holds no other message of its queue
     * @param confirmedToken the last delivery whose consumer has extended the lease, and so has received it
     */
    record Isolation(boolean draining, long confirmedToken) {}

    private final QueueState queues;
    private final Table<Long, Long> crashes = new Table<>(Codec.longs(), Codec.longs(), (_, _) -> 0);

    private final Table<Long, Isolation> isolations =
            new Table<>(Codec.longs(), Codec.records(Isolation.class), (_, _) -> 0);
    private final Table<Long, String> causes = new Table<Long, String>(
                    Codec.longs(), Codec.strings(), (_, cause) -> charge(cause))
            .compactedBy(String::intern);
    /** A set: the values are 0. */
    private final Table<ClaimId, Long> consumerTakes = new Table<>(ClaimId.CODEC, Codec.longs(), (_, _) -> 0);

    /** For each session that holds an isolated message, that message's queue. */
    private final Map<Long, String> isolatingSessions = new HashMap<>();

    AttemptState(ReplicatedState state, QueueState queues) {
        super(state, AttemptCommand.class);
        this.queues = queues;
        // A message's own charge covers only its timer or its note.
        state.addOverhead(crashes, CRASH_ROW_BYTES, Feature.MESSAGE_NOTES);
        state.addOverhead(isolations, ISOLATION_ROW_BYTES, Feature.MESSAGE_NOTES);
    }

    private static long charge(String cause) {
        return 2L * Math.max(0, cause.length() - FREE_CAUSE_CHARS);
    }

    @Override
    protected Result apply(AttemptCommand command) {
        return switch (command) {
            case AttemptCommand.ConsumerTake take -> queues.take(take);
            case AttemptCommand.Fail(var nack, String cause) -> queues.nack(nack, FailureText.of(cause));
            case AttemptCommand.Lose(long id, long token) ->
                queues.ifLeased(id, token, null, message -> {
                    queues.ahead.onBegun(message.taker());
                    queues.crashAttempt(id);
                });
        };
    }

    // ---- Queries

    boolean isActive() {
        return state.has(Feature.CRASH_COUNTS);
    }

    int crashes(long id) {
        Long count = crashes.get(id);
        return count == null ? 0 : count.intValue();
    }

    MessageTables view() {
        return new MessageTables(
                queues.messages(),
                causes.rows(),
                crashes.rows(),
                queues.history.offerTimes.rows(),
                queues.history.deaths.rows(),
                queues.notes.notes.rows(),
                queues.notes.texts.table.rows(),
                queues.ahead.covered());
    }

    boolean isIsolated(long id) {
        return isolations.get(id) != null;
    }

    boolean isConsumerTake(ClaimId take) {
        return consumerTakes.get(take) != null;
    }

    /** Returns whether the queue has a ready message, and isolation lets this take have the next one. */
    boolean admits(ClaimId take, String queue, QueueIndex index) {
        if (!index.hasReady()) {
            return false;
        }
        String isolating = isolatingSessions.get(take.session());
        Isolation next = isolations.get(index.nextReady());
        if (next == null) {
            return !queue.equals(isolating);
        }
        return isolating == null && !(next.draining() && index.leases.containsKey(take.session()));
    }

    /** Returns whether a crash of this delivery can be attributed to its message. */
    boolean ranInIsolation(long id, Message leased) {
        Isolation isolation = isolations.get(id);
        return isolation != null && (isolation.confirmedToken() == leased.token() || !isConsumerTake(leased.taker()));
    }

    // ---- Transitions

    void onConsumerTake(ClaimId take) {
        consumerTakes.put(take, 0L);
    }

    void onLeased(long id, Message leased) {
        if (isIsolated(id)) {
            isolatingSessions.put(leased.taker().session(), leased.queue());
        }
    }

    void onExtended(long id, long token) {
        Isolation isolation = isolations.get(id);
        if (isolation != null) {
            isolations.put(id, new Isolation(isolation.draining(), token));
        }
    }

    /** A message's isolation may begin or end only after this call. */
    void onLeaseEnded(long id, Message leased) {
        if (isIsolated(id)) {
            isolatingSessions.remove(leased.taker().session());
            queues.recheckAll();
        }
    }

    void onTakeEnded(ClaimId take) {
        consumerTakes.remove(take);
        queues.limits.onTakeEnded(take);
        queues.ahead.onTakeEnded(take);
    }

    /** @param lastAttempt whether one more crash, even of a neighbour, would make the message a dead letter */
    void onCrashed(long id, boolean lastAttempt) {
        crashes.put(id, crashes(id) + 1L);
        if (lastAttempt || crashes(id) >= CRASHES_BEFORE_ISOLATION) {
            isolations.put(id, new Isolation(true, 0));
            state.timers().start(this, id, DRAIN_NANOS);
        }
    }

    @Override
    protected void onTimer(long id) {
        isolations.put(id, new Isolation(false, isolations.require(id).confirmedToken()));
        queues.recheck(message(id).queue());
    }

    void endIsolation(long id) {
        if (isolations.remove(id) != null) {
            state.timers().cancel(this, id);
        }
    }

    void onDied(long id, String cause) {
        endIsolation(id);
        if (isActive() && !queues.notes.isActive()) {
            boolean fits = state.checkMemory(charge(cause)) == null;
            causes.put(id, (fits ? cause : FailureText.of(cause.substring(0, FREE_CAUSE_CHARS))).intern());
        }
    }

    /** The message has left the queue, or was redriven. */
    void forget(long id) {
        endIsolation(id);
        crashes.remove(id);
        queues.ahead.forget(id);
        causes.remove(id);
    }

    private Message message(long id) {
        return Objects.requireNonNull(queues.messages().get(id));
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(crashes, isolations, causes, consumerTakes);
    }

    @Override
    protected void reindex() {
        isolatingSessions.clear();
        isolations.rows().forEach(row -> {
            if (message(row.key()).status() == Message.Status.LEASED) {
                onLeased(row.key(), message(row.key()));
            }
        });
    }
}
