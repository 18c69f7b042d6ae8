package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.FailWithFrames;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;
import java.util.stream.Collectors;

/** When messages were offered, and when and where they died, by the leader's clock. A part of mount version 4. */
public final class MessageHistory extends RecipeState<FailWithFrames> {
    private static final long RESOLUTION_MILLIS = 1_000;

    /** @param frames one per line; empty if they are unknown or the memory was full */
    public record Death(long time, String frames) {}

    private final QueueState queues;

    /**
     * By message id. A row also covers the later messages up to the next row, and ends with the last of them. So a busy
     * cluster needs a row per second instead of one per message.
     */
    final Table<Long, Long> offerTimes = new Table<>(Codec.longs(), Codec.longs(), (_, _) -> 0);

    /** From mount version 5 on, {@link MessageNotes} records the deaths instead. */
    final Table<Long, Death> deaths = new Table<Long, Death>(
                    Codec.longs(),
                    Codec.records(Death.class),
                    (_, death) -> 2L * death.frames().length())
            .compactedBy(death -> new Death(death.time(), death.frames().intern()));

    MessageHistory(ReplicatedState state, QueueState queues) {
        super(state, FailWithFrames.class);
        state.addOverhead(offerTimes, Charges.OFFER_TIME_BYTES);
        state.addOverhead(deaths, Charges.ROW_BYTES / 2);
        this.queues = queues;
    }

    @Override
    protected Result apply(FailWithFrames command) {
        Result result = queues.attempts.apply(command.fail());
        long id = command.fail().nack().id();
        if (result.equals(Result.TRUE)) {
            String frames = command.frames().stream()
                    .limit(FailureText.FRAMES_MAX)
                    .map(FailureText::of)
                    .collect(Collectors.joining("\n"));
            Death death = deaths.get(id);
            if (death != null && state.checkMemory(2L * frames.length()) == null) {
                deaths.put(id, new Death(death.time(), frames.intern()));
            }
            queues.notes.addFrames(id, MessageTables.of(queues).wasDeadAt(id, state.zxid()), frames);
        }
        return result;
    }

    void onOffered(long id) {
        var last = offerTimes.rows().floor(id);
        long now = state.leaderTimeMillis();
        if (state.has(Feature.MESSAGE_HISTORY) && (last == null || Math.abs(now - last.value()) >= RESOLUTION_MILLIS)) {
            offerTimes.put(id, now);
        }
    }

    void onDied(long id) {
        if (state.has(Feature.MESSAGE_HISTORY) && !queues.notes.isActive()) {
            deaths.put(id, new Death(state.leaderTimeMillis(), ""));
        }
    }

    void onRedriven(long id) {
        deaths.remove(id);
    }

    void onRemoved(long id) {
        deaths.remove(id);
        var row = offerTimes.rows().floor(id);
        if (row != null) {
            var nextRow = offerTimes.rows().higher(id);
            var covered = queues.messages().higher(row.key() - 1);
            if (covered == null || (nextRow != null && covered.key() >= nextRow.key())) {
                offerTimes.remove(row.key());
            }
        }
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(offerTimes, deaths);
    }
}
