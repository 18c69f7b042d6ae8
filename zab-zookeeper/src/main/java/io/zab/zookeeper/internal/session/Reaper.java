package io.zab.zookeeper.internal.session;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.tree.Tree;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the container and TTL nodes that are due. A scan is spread over ticks, so that it delays no reply for long. */
final class Reaper {
    private static final int NODES_PER_TICK = 4096;

    private final Outbox outbox;
    private final long interval;
    private long nextScanAt;
    /** The path at which the running scan continues. */
    private @Nullable String position;

    private int inFlight;

    Reaper(Outbox outbox, long interval, long now) {
        this.outbox = outbox;
        this.interval = interval;
        this.nextScanAt = now + interval;
    }

    boolean isDue(long now) {
        return position != null || now - nextScanAt >= 0;
    }

    void tick(Tree tree, long now, long wallMillis) {
        if (inFlight > 0 || !isDue(now)) {
            return;
        }
        String from = position == null ? "" : position;
        position = null;
        nextScanAt = now + interval;
        int visited = 0;
        for (PersistentMap.Node<String, Boolean> entry : tree.index().expiring().from(from)) {
            String path = entry.key();
            if (++visited > NODES_PER_TICK) {
                position = path;
                return;
            }
            if (Objects.requireNonNull(tree.find(path)).isReapable(wallMillis)) {
                inFlight++;
                outbox.sendInBackground(() -> new Command.Reap(path), _ -> inFlight--);
            }
        }
    }
}
