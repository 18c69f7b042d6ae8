package io.zab.examples.processes;

import io.zab.examples.processes.Event.Kind;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.recipes.work.WorkOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** A node's use of two locks and a work group. It reports the times at which each hold is valid. */
final class HoldWorkload implements WorkHandler {
    /** A lock that its holder keeps until it is lost or the test asks for it. */
    static final String KEPT_LOCK = "kept";

    /** A lock that the nodes pass around while they are busy. */
    static final String BUSY_LOCK = "busy";

    static final List<String> ITEMS = List.of("a", "b", "c", "d", "e", "f");

    private final Coordination zab;
    private final Map<Hold, String> resources = new ConcurrentHashMap<>();
    private final Map<String, BlockingQueue<Long>> registerValues =
            Map.of(KEPT_LOCK, new ArrayBlockingQueue<>(1), BUSY_LOCK, new ArrayBlockingQueue<>(1));
    private volatile long tokenToRelease;
    private volatile boolean busy;

    HoldWorkload(Coordination zab) {
        this.zab = zab;
    }

    void begin() {
        Background.repeat("sampler", 10, () -> resources.forEach(this::sample));
        Background.repeat(KEPT_LOCK, 10, () -> hold(KEPT_LOCK, true));
        Background.repeat(BUSY_LOCK, 30, () -> {
            if (busy) {
                hold(BUSY_LOCK, false);
            }
        });
        Background.run("worker", () -> {
            WorkGroup group = zab.workGroup("shards", WorkOptions.defaults().restTime(Duration.ZERO));
            for (String item : ITEMS) {
                while (!Background.attempt(() -> group.put(item, 1).get())) {
                    Background.pace(50);
                }
            }
            var _ = group.join(1, this);
        });
    }

    void setBusy(boolean busy) {
        this.busy = busy;
    }

    void release(long token) {
        tokenToRelease = token;
    }

    void onRegisterValue(String lock, long value) {
        registerValues.get(lock).add(value);
    }

    private void hold(String lock, boolean keep) throws InterruptedException {
        try (Hold hold = zab.lock(lock).acquireBlocking()) {
            track(hold, lock);
            do {
                increment(lock, hold.token());
            } while (keep && hold.isValid() && hold.token() != tokenToRelease);
            sample(hold, lock);
            Event.emit(Kind.RELEASING, lock, hold.token());
        }
    }

    /** Does not check the hold before it writes, so a holder that wakes from a pause writes with a stale token. */
    private void increment(String lock, long token) throws InterruptedException {
        Event.emit(Kind.READ, lock, token);
        long value = registerValues.get(lock).take();
        Background.pace(20);
        Event.emit(Kind.WRITE, lock, token, value + 1);
    }

    private void track(Hold hold, String resource) {
        resources.put(hold, resource);
        sample(hold, resource);
    }

    /** Reads the clock first. Invalidity is final, so a hold that is valid afterwards was valid at that time. */
    private void sample(Hold hold, String resource) {
        long now = System.nanoTime();
        if (hold.isValid()) {
            Event.emitAt(now, Kind.VALID, resource, hold.token());
        } else {
            resources.remove(hold);
        }
    }

    @Override
    public void start(String item, Hold hold) {
        track(hold, item);
    }

    /** Takes a while, so that an item granted before its owner has stopped would show as an overlap. */
    @Override
    public CompletionStage<?> stop(String item) {
        return CompletableFuture.runAsync(() -> Background.pace(50));
    }
}
