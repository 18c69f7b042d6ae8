package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.command.ConfigCommand;
import io.zab.recipes.internal.format.command.ConfigCommand.Operation;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.config.Version;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.state.config.ConfigState;
import io.zab.recipes.internal.state.config.LockKey;
import io.zab.recipes.internal.state.lock.LockState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Deletes the {@linkplain LockKey keys of expired locks}, on the leader. A marker stays for 1.25 ttl after the hold that
 * wrote it has ended, and keeps its lock taken meanwhile. Each deletion names the revision that expired.
 *
 * <p>It waits for mount version 4, because an older ShedLock provider skips a run if an expired key vanishes under it.
 */
public final class LockKeySweeper implements StateListener {
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int KEYS_PER_ROUND = 2048;
    private static final int OPERATION_BYTES = Limits.NAME_BYTES + 32;

    private record Observation(long revision, long nanos) {}

    private final RecipeNode node;
    private final RecipeProcess process;
    private final ConfigState store;
    private final LockState locks;
    private final Map<String, Observation> observed = new TreeMap<>();
    private String cursor = "";
    private boolean scheduled;
    private int inFlight;

    LockKeySweeper(RecipeNode node) {
        this.node = node;
        this.process = node.process();
        this.store = node.parts().config();
        this.locks = node.parts().locks();
    }

    private boolean hasWork() {
        return !store.lockKeys.isEmpty() && node.isLeading() && node.state().has(Feature.BUDGET) && !process.isClosed();
    }

    @Override
    public void afterRecord() {
        if (!scheduled && hasWork()) {
            scheduled = true;
            process.scheduler().after(GAP_NANOS, this::sweep);
        }
    }

    @Override
    public void onLeading() {
        afterRecord();
    }

    private void sweep() {
        scheduled = false;
        if (!hasWork()) {
            observed.clear();
        } else if (inFlight == 0) {
            sweepPage();
        }
        afterRecord();
    }

    private void sweepPage() {
        int operationsMax = Math.min(
                Limits.TXN_OPERATIONS, process.settings().payloadBytesMax().getAsInt() / OPERATION_BYTES);
        List<Operation> batch = new ArrayList<>();
        for (int i = 0; i < KEYS_PER_ROUND; i++) {
            String key = store.lockKeys.higher(cursor);
            if (key == null) {
                cursor = "";
                observed.keySet().retainAll(store.lockKeys);
                break;
            }
            cursor = key;
            Version version = store.current(key);
            if (hasExpired(key, version)) {
                batch.add(new Operation.IfRevision(key, version.revision()));
                batch.add(new Operation.Delete(key));
            }
            if (batch.size() + 2 > operationsMax) {
                flush(batch);
            }
        }
        flush(batch);
    }

    private boolean hasExpired(String key, Version version) {
        LockKey kind = Objects.requireNonNull(LockKey.of(key));
        Duration lifetime = kind.lifetime(version.value());
        if (lifetime == null || (kind == LockKey.MARKER && locks.isHeldSince(kind.lockName(key), version.revision()))) {
            return false;
        }
        Duration age = Duration.ofMillis(node.state().leaderTimeMillis() - version.timeMillis());
        if (kind != LockKey.MARKER && age.compareTo(lifetime) > 0) {
            return true;
        }
        // The log's time stands still in an idle cluster, and does not show when a hold ended.
        long now = process.scheduler().now();
        Observation first = observed.merge(
                key,
                new Observation(version.revision(), now),
                (old, next) -> old.revision == next.revision ? old : next);
        return Duration.ofNanos((now - first.nanos) / 5 * 4).compareTo(lifetime) > 0;
    }

    /** A later round repeats a batch that fails. */
    private void flush(List<Operation> batch) {
        if (!batch.isEmpty()) {
            inFlight++;
            process.host()
                    .propose(
                            Records.encode(new ConfigCommand.Commit(0, batch)),
                            MountHost.Lane.PRIORITY,
                            process.settings().proposeTimeout(),
                            (_, _) -> inFlight--);
            batch.clear();
        }
    }
}
