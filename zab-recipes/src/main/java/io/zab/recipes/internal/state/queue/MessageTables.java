package io.zab.recipes.internal.state.queue;

import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.Message;

/** All messages with their histories, by id. Immutable, so it can be searched without the monitor. */
public record MessageTables(
        PersistentMap<Long, Message> messages,
        PersistentMap<Long, String> causes,
        PersistentMap<Long, Long> crashes,
        PersistentMap<Long, Long> offerTimes,
        PersistentMap<Long, MessageHistory.Death> deaths) {
    /** The caller holds the monitor. */
    public static MessageTables of(QueueState queues) {
        return queues.attempts.view();
    }

    /** Returns the Unix milliseconds of a message's offer; 0 if that preceded mount version 4. */
    public long offerTime(long id) {
        var row = offerTimes.floor(id);
        return row == null ? 0 : row.value();
    }
}
