package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Message.Status;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Why each message last failed, and when it died, is due or became ready. The tables are empty before mount version 5.
 *
 * <p>A failure cannot be refused, so these tables must not outgrow the heap. A message's own charge covers either its
 * timer or its note. The note of a message that also has a timer, and each distinct text, are charged and optional: above
 * the limit, each of the two tables grows only to a quarter of the reserve.
 */
public final class MessageNotes {
    /** The heap of a note. A retry timer adds about as much to a ready message. */
    static final int ROW_BYTES = 112;

    /**
     * The length to which a new cause is shortened, without its frames, when the memory is full or a retry's text
     * exceeds the share of {@link #RETRY_TEXTS_DIVISOR}.
     */
    static final int SHORT_CAUSE_CHARS = 80;

    /**
     * Once the texts take this part of the reserve, a cause that would be shortened is stored empty. Above the limit,
     * the notes of waiting messages get as much again, and further messages show neither a cause nor a due time.
     */
    private static final int RESERVE_DIVISOR = 4;
    /** Retries use at most this part of the limit for texts, so that they do not crowd out new messages. */
    private static final int RETRY_TEXTS_DIVISOR = 16;

    /**
     * @param time Unix milliseconds by the leader's clock
     * @param zxid the record that wrote the note
     * @param cause the id of a shared text, like {@code frames}
     * @param waiting whether the message waits for its retry, which is then due at {@code time}
     */
    public record Note(long time, long zxid, long cause, long frames, boolean waiting) {}

    final Table<Long, Note> notes =
            new Table<>(Codec.longs(), Codec.records(Note.class), (_, note) -> note.waiting() ? ROW_BYTES : 0);
    final SharedTexts texts = new SharedTexts();
    private final ReplicatedState state;

    MessageNotes(ReplicatedState state) {
        this.state = state;
    }

    boolean isActive() {
        return state.has(Feature.MESSAGE_NOTES);
    }

    /** Returns the number of notes whose messages are not delayed. Only the others are charged. */
    long withoutTimer() {
        return notes.size() - notes.bytes() / ROW_BYTES;
    }

    /** Any change of a message's status, or its removal. A failure's own note follows this call. */
    void onChanged(long id, Status old, @Nullable Status next) {
        if (!isActive()) {
            return;
        }
        if (next == null || next == Status.DELAYED) {
            put(id, null);
        } else if (next == Status.READY && (old == Status.DELAYED || old == Status.DEAD)) {
            Note last = old == Status.DELAYED ? notes.get(id) : null;
            long cause = last == null ? SharedTexts.NONE : last.cause();
            long frames = last == null ? SharedTexts.NONE : last.frames();
            texts.retain(cause);
            texts.retain(frames);
            put(id, new Note(state.leaderTimeMillis(), state.zxid(), cause, frames, false));
        }
    }

    /** An attempt has failed or crashed, and the message is now dead, ready or waiting for this delay. */
    void onFailed(long id, boolean dead, long delayNanos, String cause) {
        boolean waiting = delayNanos > 0;
        if (!isActive() || (waiting && !fits(ROW_BYTES) && !fitsReserve(notes, ROW_BYTES))) {
            return;
        }
        String kept = cause;
        if (!hasRoomFor(cause, dead)) {
            String start = FailureText.of(cause.substring(0, Math.min(cause.length(), SHORT_CAUSE_CHARS)));
            kept = fitsReserve(texts.table, texts.cost(start)) ? start : "";
        }
        long time = state.leaderTimeMillis() + TimeUnit.NANOSECONDS.toMillis(delayNanos);
        put(id, new Note(time, state.zxid(), texts.acquire(kept), SharedTexts.NONE, waiting));
    }

    /** Runs a change that delays a message until a new time, and keeps the cause of its last failure. */
    void whileDelaying(long id, long dueMillis, Runnable change) {
        Note last = notes.get(id);
        if (last == null || last.cause() == SharedTexts.NONE || !(last.waiting() || fits(ROW_BYTES))) {
            change.run();
            return;
        }
        texts.retain(last.cause());
        texts.retain(last.frames());
        change.run();
        put(id, new Note(dueMillis, state.zxid(), last.cause(), last.frames(), true));
    }

    /** Adds the stack frames to the note of the failure that the same record reported. */
    void addFrames(long id, boolean dead, String frames) {
        Note note = notes.get(id);
        if (note != null && hasRoomFor(frames, dead)) {
            notes.put(id, new Note(note.time(), note.zxid(), note.cause(), texts.acquire(frames), note.waiting()));
        }
    }

    private boolean hasRoomFor(String text, boolean dead) {
        long cost = texts.cost(text);
        return cost == 0
                || (fits(cost)
                        && (dead || texts.table.bytes() + cost <= state.budget().limit() / RETRY_TEXTS_DIVISOR));
    }

    private boolean fits(long bytes) {
        return state.checkMemory(bytes) == null;
    }

    private boolean fitsReserve(Table<?, ?> table, long bytes) {
        return bytes == 0 || table.bytes() + bytes <= state.budget().reserve() / RESERVE_DIVISOR;
    }

    /** The new note already has its uses of the texts. */
    private void put(long id, @Nullable Note next) {
        Note old = notes.remove(id);
        if (old != null) {
            texts.release(old.cause());
            texts.release(old.frames());
        }
        if (next != null) {
            notes.put(id, next);
        }
    }

    List<Table<?, ?>> tables() {
        return List.of(notes, texts.table);
    }

    void reindex() {
        texts.clearIndex();
        for (var row : notes.rows()) {
            texts.retain(row.value().cause());
            texts.retain(row.value().frames());
        }
    }
}
