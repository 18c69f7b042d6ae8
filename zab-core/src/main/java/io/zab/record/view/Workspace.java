package io.zab.record.view;

import io.zab.PayloadTooLargeException;
import io.zab.codec.KeptHeap;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Part;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The maps of one run of a function. They refuse every use once it has returned. */
public final class Workspace<S> {
    /** @param version the lowest that can read the writes */
    public record Effects(List<Part> parts, int version) {}

    private final RecordSchema<S> schema;
    private final RunLimits runLimits;
    private final List<Draft> all = new ArrayList<>();

    /** Those that the function has used. */
    private final List<Draft> drafts = new ArrayList<>();

    public Workspace(RecordSchema<S> schema, Source source) {
        this(schema, source, new FirstPuts());
    }

    /** @param firstPuts the same for all runs of one update */
    public Workspace(RecordSchema<S> schema, Source source, FirstPuts firstPuts) {
        this(schema, source, new RunLimits(firstPuts, KeptHeap.inThisJvm(() -> bytesOf(schema, source))));
    }

    Workspace(RecordSchema<S> schema, Source source, RunLimits runLimits) {
        this.runLimits = runLimits;
        this.schema = schema;
        for (int map = 0; map < schema.maps().size(); map++) {
            all.add(new Draft(map, schema.maps().get(map), source, runLimits));
        }
    }

    /** Returns the heap that the record takes. */
    static long bytesOf(RecordSchema<?> schema, Source source) {
        long bytes = 0;
        for (int map = 0; map < schema.maps().size(); map++) {
            bytes += source.appliedEntries(map).heapBytes();
        }
        return bytes;
    }

    /** Runs the function once, and passes on what it throws. */
    public @Nullable Object run(Function<? super S, ? extends @Nullable Object> function) {
        Object[] components = new Object[all.size()];
        Arrays.setAll(components, map -> Views.componentOf(all.get(map)));
        try {
            return function.apply(schema.create(components));
        } finally {
            for (Draft draft : all) {
                if (draft.close()) {
                    drafts.add(draft);
                }
            }
            runLimits.endRun();
        }
    }

    /** Makes the maps refuse every further use, because the function has outlasted its deadline. Any thread; it never waits. */
    public void revoke() {
        all.forEach(Draft::revoke);
    }

    /** Returns what the run has read, without its writes. */
    public List<Part> reads() {
        return drafts.stream().map(Draft::reads).toList();
    }

    /**
     * Returns what the run has read and written.
     *
     * @throws PayloadTooLargeException if the writes take more than {@code bytesMax}
     * @throws RuntimeException if a value cannot be stored
     */
    public Effects effects(int bytesMax, int activeVersion) {
        runLimits.requireMet();
        WriteLimits limits = new WriteLimits(bytesMax, activeVersion, schema.version());
        List<Part> parts = new ArrayList<>(drafts.size());
        runLimits.encoding = true;
        try {
            for (Draft draft : drafts) {
                parts.add(draft.effects(limits));
            }
        } finally {
            runLimits.encoding = false;
        }
        return new Effects(parts, limits.version());
    }
}
