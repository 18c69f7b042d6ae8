package io.zab.record.view;

import io.zab.codec.KeptHeap;
import io.zab.codec.MapCodec;
import org.jspecify.annotations.Nullable;

/**
 * The checks that all maps of one run share. A run that has failed one stores nothing, even if its function catches the exception.
 * The monitor serves a function's parallel streams.
 */
final class RunLimits {
    private final FirstPuts firstPuts;
    private final KeptHeap kept;
    private @Nullable IllegalStateException failure;

    /** Whether the run's values are being encoded, so that only one of them can be using a closed map. */
    volatile boolean encoding;

    RunLimits(FirstPuts firstPuts, KeptHeap kept) {
        this.firstPuts = firstPuts;
        this.kept = kept;
        firstPuts.beginRun();
    }

    /** Counts heap that the run needs until its end. */
    synchronized void keep(MapCodec codec, long bytes) {
        if (!kept.add(bytes)) {
            throw fail("The update changed nothing, because the heap has no space for the " + (kept.bytes() >> 20)
                    + " MiB of values that it has to keep, the last from " + codec.name()
                    + ". It must keep each value that it changes, and each that can change unnoticed, such as a byte array"
                    + " or a constructor's own copy of a list. Search with read(), and update by key");
        }
    }

    synchronized void notePut(MapCodec codec, Object value) {
        if (!firstPuts.note(codec.shape(), value)) {
            throw fail(
                    "The update changed nothing, because its function ran again, and a collection or array that it puts"
                            + " into " + codec.name()
                            + " had changed since the earlier run put it. The map holds that object"
                            + " itself, so a change to its value also changes the caller's object. Put a copy that the function"
                            + " creates");
        }
    }

    synchronized void endRun() {
        firstPuts.endRun();
    }

    private IllegalStateException fail(String message) {
        if (failure == null) {
            failure = new IllegalStateException(message);
        }
        return failure;
    }

    /** Call it once all maps are closed. */
    void requireMet() {
        if (failure != null) {
            throw failure;
        }
    }
}
