package io.zab.http.internal.recipes;

import io.zab.concurrent.RelayedLogger;
import io.zab.http.internal.json.Json;
import io.zab.recipes.Hold;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records when this node's holds were valid, so that the logs of all nodes can be checked for overlaps. Thread-safe.
 *
 * <p>Each hold gets one JSON line when it begins and one when it ends. The clock is read before {@link Hold#isValid()},
 * so the hold was valid at both recorded times, even if the process was paused in between.
 */
public final class OwnershipLog implements AutoCloseable {
    private static final Logger LOG = RelayedLogger.of(OwnershipLog.class);

    private record Interval(String resource, Instant from, Instant lastValid) {}

    private final Map<Hold, Interval> open = new HashMap<>();
    private final IntSupplier node;
    private @Nullable OutputStream out;

    private OwnershipLog(@Nullable OutputStream out, IntSupplier node) {
        this.out = out;
        this.node = node;
    }

    /** Returns a log that records nothing. */
    public static OwnershipLog disabled() {
        return new OwnershipLog(null, () -> 0);
    }

    /** Opens a log. It is unbuffered, so its lines survive {@code kill -9}. */
    public static OwnershipLog appendingTo(Path file, int node) throws IOException {
        return appendingTo(file, () -> node);
    }

    /** Like {@link #appendingTo(Path, int)}, for a node that has its id only once it has started. */
    public static OwnershipLog appendingTo(Path file, IntSupplier node) throws IOException {
        return new OwnershipLog(new FileOutputStream(file.toFile(), true), node);
    }

    /** Returns the resource name of a lock. */
    public static String lock(String name) {
        return "lock " + name;
    }

    /** Returns the resource name of a work item. */
    public static String item(String group, String item) {
        return "item " + group + "/" + item;
    }

    synchronized void begin(String resource, Hold hold) {
        Instant now = Instant.now();
        if (out != null && hold.isValid()) {
            Interval interval = new Interval(resource, now, now);
            open.put(hold, interval);
            write(hold, interval, null);
        }
    }

    /** Notes which holds are still valid. A lost hold's interval ends at the last such note. */
    synchronized void sample() {
        Instant now = Instant.now();
        open.replaceAll((hold, was) -> hold.isValid() ? new Interval(was.resource(), was.from(), now) : was);
    }

    /** Ends an interval. Call this before releasing the hold, or after losing it. Further calls change nothing. */
    synchronized void end(Hold hold) {
        Interval interval = open.remove(hold);
        if (interval != null) {
            Instant now = Instant.now();
            write(hold, interval, hold.isValid() ? now : interval.lastValid());
        }
    }

    synchronized boolean isEnabled() {
        return out != null;
    }

    private void write(Hold hold, Interval interval, @Nullable Instant until) {
        if (out == null) {
            return;
        }
        String line = Json.write(Json.object(
                "resource", interval.resource(),
                "node", node.getAsInt(),
                "pid", ProcessHandle.current().pid(),
                "token", Json.large(hold.token()),
                "from", interval.from(),
                "until", until));
        try {
            out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("could not write to the ownership log: {}", e.toString());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        OutputStream closing = out;
        out = null;
        if (closing != null) {
            closing.close();
        }
    }
}
