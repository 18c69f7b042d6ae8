package io.zab.codec;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Observes the record codecs that a thread uses. A state machine may wrap its stream, so the stream cannot do this. */
public abstract class CodecWatch {
    // Every command asks for this. A thread-local variable would give each virtual thread a map to look into.
    private static final Map<Thread, CodecWatch> ACTIVE = new ConcurrentHashMap<>();

    /** Precedes each value that the codec of this type writes. */
    protected abstract void onWrite(Class<?> type);

    /** Precedes each value that the codec of this type reads, and may fail that read. */
    protected abstract void onRead(Class<?> type) throws IOException;

    /** Precedes each part of that value which a version above 1 has added, and may fail the read. */
    protected abstract void onAddition(int since) throws IOException;

    /** Watches the calling thread until {@link #end}. */
    protected final void begin() {
        ACTIVE.put(Thread.currentThread(), this);
    }

    protected final void end() {
        ACTIVE.remove(Thread.currentThread());
    }

    static void beforeWrite(Class<?> type) {
        CodecWatch watch = current();
        if (watch != null) {
            watch.onWrite(type);
        }
    }

    static void beforeRead(Class<?> type) throws IOException {
        CodecWatch watch = current();
        if (watch != null) {
            watch.onRead(type);
        }
    }

    static void beforeAddition(int since) throws IOException {
        CodecWatch watch = current();
        if (watch != null) {
            watch.onAddition(since);
        }
    }

    private static @Nullable CodecWatch current() {
        return ACTIVE.isEmpty() ? null : ACTIVE.get(Thread.currentThread());
    }
}
