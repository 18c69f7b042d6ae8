package io.zab.runtime.record;

import io.zab.record.state.Key;
import io.zab.record.state.Span;
import io.zab.record.state.Spans;
import io.zab.record.view.ReadObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What one run of a condition has read. The monitor serves its parallel streams. */
final class ConditionReads implements ReadObserver {
    /** Further keys and ranges of a map count as a scan, which bounds the index. */
    private static final int SPANS_MAX = 256;

    private final Map<Integer, Spans> byMap = new HashMap<>();
    private volatile boolean closed;
    private volatile boolean revoked;

    @Override
    public void onKey(int map, Key key) {
        onRange(map, Span.of(key));
    }

    @Override
    public void onRange(int map, Span span) {
        if (revoked) {
            throw new IllegalStateException("A map was used after the deadline of its condition had passed");
        } else if (!closed) {
            synchronized (this) {
                if (!closed) {
                    Spans spans = byMap.computeIfAbsent(map, _ -> new Spans());
                    spans.add(spans.size() < SPANS_MAX ? span : Span.ALL);
                }
            }
        }
    }

    /** Makes the maps refuse every further use. Any thread. */
    void revoke() {
        revoked = true;
    }

    /** The condition's result may still use the maps. */
    synchronized void close() {
        closed = true;
    }

    /** Call it after {@link #close}. */
    List<ChangeIndex.Target> targets() {
        List<ChangeIndex.Target> targets = new ArrayList<>();
        byMap.forEach((map, spans) -> spans.toList().forEach(span -> targets.add(new ChangeIndex.Target(map, span))));
        return targets;
    }
}
