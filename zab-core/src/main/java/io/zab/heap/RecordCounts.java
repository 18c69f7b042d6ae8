package io.zab.heap;

import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/** Counts the updates that one node has made to one record since its start. Any thread may read it, and no method blocks. */
public final class RecordCounts {
    /** How an update has ended. */
    public enum Outcome {
        /** Its caller got the function's result, whether or not the function wrote. */
        APPLIED,
        /** Its function threw, or wrote a value that cannot be stored. */
        THREW,
        OVERLOADED,
        NOT_APPLIED,
        UNKNOWN;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A command names a map with one byte. */
    private static final int MAPS_MAX = 256;

    private final String record;
    private final IntSupplier activeVersion;
    private final LongAdder[] updates = new LongAdder[Outcome.values().length];
    private final AtomicLongArray conflicts = new AtomicLongArray(MAPS_MAX);
    private final AtomicLong runs = new AtomicLong();
    private final AtomicLong runNanos = new AtomicLong();

    public RecordCounts(String record, IntSupplier activeVersion) {
        this.record = record;
        this.activeVersion = activeVersion;
        Arrays.setAll(updates, _ -> new LongAdder());
    }

    public void onUpdate(Outcome outcome) {
        adderOf(outcome).increment();
    }

    /** Counts a command that has lost because of the map at this position in its record. */
    public void onConflict(int map) {
        conflicts.incrementAndGet(map);
    }

    /** Counts one run of a function. Only the record's update thread calls it, so it needs no atomic instruction. */
    public void onRun(long nanos) {
        runNanos.setRelease(runNanos.getPlain() + nanos);
        runs.setRelease(runs.getPlain() + 1);
    }

    public String record() {
        return record;
    }

    /** Returns 0 until the record is active. */
    public int activeVersion() {
        return activeVersion.getAsInt();
    }

    public long updates(Outcome outcome) {
        return adderOf(outcome).sum();
    }

    public long conflicts(int map) {
        return conflicts.get(map);
    }

    /** Returns how often functions have run, which includes the repetitions after conflicts. */
    public long runs() {
        return runs.get();
    }

    public long runNanos() {
        return runNanos.get();
    }

    @SuppressWarnings("EnumOrdinal") // The array is indexed by it.
    private LongAdder adderOf(Outcome outcome) {
        return updates[outcome.ordinal()];
    }
}
