package io.zab.server.zookeeper;

import io.zab.Timeouts;
import io.zab.server.zookeeper.Settings.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The size and time limits of a zoo.cfg.
 *
 * @param syncLimit in ticks, or 0 if it is not set, like {@code initLimit}
 */
record Limits(int requestBytes, long tickMillis, long syncLimit, long initLimit) {
    static final String REQUEST_KEY = "jute.maxbuffer";

    static final int REQUEST_BYTES = 0xfffff;
    private static final long FIXED_HEAP_BYTES = 32 << 20;
    private static final int CONNECTIONS_PER_ADDRESS = 60;
    private static final long TIMEOUT_MILLIS_MAX = 3_600_000;

    static Limits read(Settings settings, long tickMillis) {
        return new Limits(
                requestBytes(settings.nonEmpty(REQUEST_KEY)),
                tickMillis,
                ticks(settings.nonEmpty("syncLimit")),
                ticks(settings.nonEmpty("initLimit")));
    }

    /** Reads {@code maxClientCnxns}. ZooKeeper ignores the system property, so that may only lower the limit. */
    static int connectionsPerAddress(@Nullable Setting setting, List<String> warnings) {
        if (setting == null) {
            return CONNECTIONS_PER_ADDRESS;
        }
        int limit = (int) Math.max(0, setting.number(-1, Integer.MAX_VALUE));
        if (setting.name().startsWith("-D") && (limit == 0 || limit > CONNECTIONS_PER_ADDRESS)) {
            warnings.add(setting.name() + " has no effect, as in ZooKeeper. Set maxClientCnxns in zoo.cfg");
            return CONNECTIONS_PER_ADDRESS;
        }
        return limit;
    }

    /** Reads {@code maxCnxns}. As in ZooKeeper, a negative value sets no limit. */
    static int connectionsPerPort(@Nullable Setting setting) {
        if (setting == null) {
            return 0;
        }
        try {
            return Math.max(0, Integer.decode(setting.value()));
        } catch (NumberFormatException _) {
            throw setting.invalid("use a number of connections");
        }
    }

    private static long ticks(@Nullable Setting setting) {
        return setting == null ? 0 : setting.number(Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    private static int requestBytes(@Nullable Setting setting) {
        if (setting == null) {
            return REQUEST_BYTES;
        }
        long bytes;
        try {
            bytes = Long.decode(setting.value());
        } catch (NumberFormatException _) {
            bytes = 0;
        }
        if (bytes < 1) {
            throw setting.invalid("use a number of bytes, such as 4194304 or 0x400000");
        }
        return (int) Math.min(Integer.MAX_VALUE, bytes);
    }

    /** Keeps the default heartbeat, because it paces elections and the sessions' leases. */
    Timeouts timeouts() {
        Timeouts defaults = Timeouts.defaults();
        Duration silence = duration(syncLimit);
        return silence.compareTo(defaults.followerTimeout()) <= 0
                ? defaults
                : new Timeouts(defaults.heartbeat(), silence, silence.minus(defaults.heartbeat()));
    }

    /**
     * Returns the limit of a tree that shares the heap with no application. The rest is for the connections, the node's
     * buffers and the garbage collector.
     *
     * @param clientBytes the explicit limit of the connections, or 0
     * @param budgetBytes the explicit memory budget, or 0
     */
    long treeBytesMax(long heapBytes, long clientBytes, long budgetBytes) {
        long largeWrites = 2 * Math.min(Math.max(0, requestBytes - REQUEST_BYTES), heapBytes / 16);
        long raised = Math.max(0, Math.min(clientBytes, heapBytes) - heapBytes / 8)
                + Math.max(0, Math.min(budgetBytes, heapBytes) - heapBytes / 4);
        return Math.max(heapBytes / 3, heapBytes / 4 * 3 - FIXED_HEAP_BYTES - largeWrites - raised);
    }

    Duration syncTimeout() {
        return duration(initLimit);
    }

    private Duration duration(long ticks) {
        return Duration.ofMillis(Math.clamp(ticks * tickMillis, 0, TIMEOUT_MILLIS_MAX));
    }

    Map<String, Object> reported(Path nodeDir, boolean standalone) {
        Map<String, Object> values =
                new HashMap<>(Map.of("tickTime", tickMillis, "syncLimit", syncLimit, "initLimit", initLimit));
        values.values().removeIf(value -> value.equals(0L));
        values.put("dataDir", nodeDir.toAbsolutePath().toString());
        values.put("dataLogDir", nodeDir.toAbsolutePath().resolve("log").toString());
        if (!standalone) {
            values.put("standaloneEnabled", "false");
        }
        return values;
    }
}
