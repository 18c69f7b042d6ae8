package io.zab.protocol.history;

import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.protocol.Effects;
import io.zab.protocol.InvariantBrokenException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Tracks disk reads in flight and passes each result to its callback, which must handle stale results. */
public final class PendingLogReads {
    private final Effects effects;
    private final Map<Long, Consumer<ReadResult>> waiting = new TreeMap<>();
    private final LongSupplier now;
    private long lastId;
    /** When the queue last became non-empty or a read last completed, whichever is later. */
    private long waitingSince;

    public PendingLogReads(Effects effects, LongSupplier now) {
        this.effects = effects;
        this.now = now;
    }

    /**
     * How long the disk has completed nothing while a read was pending, or 0 if none is pending. {@code lastStored} is
     * the time of the last completed write.
     */
    public long stalledNanos(long lastStored) {
        return waiting.isEmpty() ? 0 : now.getAsLong() - Math.max(waitingSince, lastStored);
    }

    public void submit(ReadOp operation, Consumer<ReadResult> answer) {
        if (waiting.isEmpty()) {
            waitingSince = now.getAsLong();
        }
        waiting.put(++lastId, answer);
        effects.read(lastId, operation);
    }

    public void submitIgnoringResult(ReadOp operation) {
        submit(operation, _ -> {});
    }

    public void complete(long id, ReadResult result) {
        Consumer<ReadResult> answer = waiting.remove(id);
        if (answer == null) {
            throw new InvariantBrokenException("read " + id + " was completed twice or never submitted");
        }
        waitingSince = now.getAsLong();
        answer.accept(result);
    }
}
