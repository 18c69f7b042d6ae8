package io.zab.runtime.record;

import io.zab.record.state.Key;
import io.zab.record.state.Span;
import io.zab.record.state.Spans;
import io.zab.record.state.Tree;
import io.zab.record.view.ReadObserver;
import io.zab.record.view.Walk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What one run of a condition has read. The monitor serves its parallel streams. */
final class ConditionReads implements ReadObserver {
    /** Further keys and ranges of a map count as a scan, which bounds the index. */
    private static final int SPANS_MAX = 256;

    private record Passed(int map, Walk walk, Tree.@Nullable Node last) {}

    private final Map<Integer, Spans> byMap = new HashMap<>();
    private @Nullable Passed latest;
    private volatile boolean closed;
    private volatile boolean revoked;

    @Override
    public void onKey(int map, Key key) {
        onRange(map, Span.of(key));
    }

    @Override
    public void onRange(int map, Span span) {
        if (isOpen()) {
            add(map, span);
        }
    }

    @Override
    public void onPassed(int map, Walk walk, Tree.@Nullable Node last) {
        if (isOpen()) {
            pass(new Passed(map, walk, last));
        }
    }

    private boolean isOpen() {
        if (revoked) {
            throw new IllegalStateException("A map was used after the deadline of its condition had passed");
        }
        return !closed;
    }

    private synchronized void add(int map, Span span) {
        if (!closed) {
            Spans spans = byMap.computeIfAbsent(map, _ -> new Spans());
            spans.add(spans.size() < SPANS_MAX ? span : Span.ALL);
        }
    }

    /** Adds the previous cursor's range if this is another cursor, or null. */
    private synchronized void pass(@Nullable Passed next) {
        if (latest != null && (next == null || !next.walk().equals(latest.walk()))) {
            add(latest.map(), latest.walk().through(latest.last()));
        }
        latest = next;
    }

    /** Makes the maps refuse every further use. Any thread. */
    void revoke() {
        revoked = true;
    }

    /** The condition's result may still use the maps. */
    synchronized void close() {
        pass(null);
        closed = true;
    }

    /** Call it after {@link #close}. */
    List<ChangeIndex.Target> targets() {
        List<ChangeIndex.Target> targets = new ArrayList<>();
        byMap.forEach((map, spans) -> spans.toList().forEach(span -> targets.add(new ChangeIndex.Target(map, span))));
        return targets;
    }
}
