package io.zab.recipes.internal.state.queue;

import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.state.queue.MessageNotes.Note;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * All messages with their histories, by id. Immutable, so it can be searched without the monitor. From mount version 5 on,
 * {@code notes} and {@code texts} replace {@code causes} and {@code deaths}, which keep the earlier dead letters.
 */
public record MessageTables(
        PersistentMap<Long, Message> messages,
        PersistentMap<Long, String> causes,
        PersistentMap<Long, Long> crashes,
        PersistentMap<Long, Long> offerTimes,
        PersistentMap<Long, MessageHistory.Death> deaths,
        PersistentMap<Long, Note> notes,
        PersistentMap<Long, String> texts,
        Predicate<Message> isAhead) {
    /** The caller holds the monitor. */
    public static MessageTables of(QueueState queues) {
        return queues.attempts.view();
    }

    /** Returns the message as an operator sees it: ready while it is {@linkplain AheadTakes taken ahead}. */
    public Message reported(Message stored) {
        return isAhead.test(stored) ? stored.unleased(Message.Status.READY, stored.attempts() - 1) : stored;
    }

    /** Returns the Unix milliseconds of a message's offer; 0 if that preceded mount version 4. */
    public long offerTime(long id) {
        var row = offerTimes.floor(id);
        return row == null ? 0 : row.value();
    }

    /** Returns when a dead letter died, when a retry is due, or when a message became ready again; 0 if unknown. */
    public long changeTime(long id) {
        Note note = notes.get(id);
        MessageHistory.Death death = deaths.get(id);
        return note != null ? note.time() : death != null ? death.time() : 0;
    }

    /** Returns why the message last failed; empty if that is unknown. */
    public String cause(long id) {
        Note note = notes.get(id);
        return Objects.requireNonNullElse(note == null ? causes.get(id) : texts.get(note.cause()), "");
    }

    /** Returns the stack frames of that failure, one per line. */
    public String frames(long id) {
        Note note = notes.get(id);
        MessageHistory.Death death = deaths.get(id);
        return note != null
                ? Objects.requireNonNullElse(texts.get(note.frames()), "")
                : death != null ? death.frames() : "";
    }

    /** Returns whether a message has been dead since a zxid. Before mount version 5, its last delivery stands for its death. */
    public boolean wasDeadAt(long id, long zxid) {
        Message message = messages.get(id);
        if (message == null || message.status() != Message.Status.DEAD) {
            return false;
        }
        Note note = notes.get(id);
        return (note == null ? message.token() : note.zxid()) <= zxid;
    }
}
