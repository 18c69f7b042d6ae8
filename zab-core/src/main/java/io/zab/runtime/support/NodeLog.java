package io.zab.runtime.support;

import io.zab.FailoverStep;
import io.zab.PeerId;
import io.zab.RoleChange;
import io.zab.Zxid;
import io.zab.concurrent.BlockedCalls;
import io.zab.concurrent.LogQueue;
import io.zab.concurrent.Pinned;
import io.zab.concurrent.RelayedLogger;
import io.zab.protocol.PeerStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Writes a node's log lines, prefixed with its cluster and id. It logs one line per state change, rate-limits repeated
 * warnings, and logs individual messages only at DEBUG. Thread-safe.
 */
public final class NodeLog {
    private static final Logger LOG = RelayedLogger.of("io.zab.ZabNode");

    /** The minimum interval between warnings of the same kind. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Further kinds share one rate limit. Kinds may contain external input, so their number must be bounded. */
    private static final int KINDS_MAX = 64;

    private record LastWarning(long atNanos, int suppressed) {}

    private final String cluster;
    private final PeerId self;
    private final NodeMetrics metrics;
    private final BlockedCalls watchdog = new BlockedCalls();
    private final UnaryOperator<String> settingNames;
    private final Map<String, LastWarning> lastWarnings = new HashMap<>();

    public NodeLog(String cluster, PeerId self) {
        this(cluster, self, UnaryOperator.identity());
    }

    public NodeLog(String cluster, PeerId self, UnaryOperator<String> settingNames) {
        this.settingNames = settingNames;
        this.cluster = cluster;
        this.self = self;
        this.metrics = new NodeMetrics(cluster, self, this);
    }

    /** The node's other diagnostic output: metrics and Flight Recorder events. */
    public NodeMetrics metrics() {
        return metrics;
    }

    public BlockedCalls watchdog() {
        return watchdog;
    }

    /** {@code zab-<cluster>-<id>-<role>}. */
    public String threadName(String role) {
        return "zab-" + cluster + "-" + self + "-" + role;
    }

    /** Returns a phrase with the builder's methods as the user sets them. Never pass a path or an exception's text. */
    public String nameSettings(String phrase) {
        return settingNames.apply(phrase);
    }

    /** Never throws: a failing logger, for example on a full disk, must not stop a node or disrupt its shutdown. */
    private void write(Level level, String format, @Nullable Object... values) {
        try {
            if (level != Level.DEBUG || LOG.isDebugEnabled()) {
                String line = "[" + cluster + "/" + self + "] " + format;
                switch (level) {
                    case ERROR -> LOG.error(line, values);
                    case WARN -> LOG.warn(line, values);
                    case INFO -> LOG.info(line, values);
                    default -> LOG.debug(line, values);
                }
            }
        } catch (RuntimeException | Error _) {
            // There is no other way to report this.
        }
    }

    public void info(String text) {
        write(Level.INFO, "{}", text);
    }

    public void warn(String text, @Nullable Throwable cause) {
        write(Level.WARN, "{}", text, cause);
    }

    public void debug(String format, @Nullable Object... values) {
        write(Level.DEBUG, format, values);
    }

    /** Logs that the node has failed, or needs an operator before it is restarted. The line overtakes those that wait. */
    public void fatal(String text, @Nullable Throwable cause) {
        LogQueue.urgently(() -> write(Level.ERROR, "{}", text, cause));
    }

    /** Logs a mistake of the application that can lose data, although the node keeps running. */
    public void error(String text, @Nullable Throwable cause) {
        write(Level.ERROR, "{}", text, cause);
    }

    public void callbackFailed(Throwable cause) {
        write(Level.ERROR, "an application callback threw an exception; the node keeps running", cause);
    }

    /** Logs a role change with fixed, machine-readable keys. */
    public void logRoleChange(RoleChange change, Zxid committed, long elapsedMillis) {
        write(
                Level.INFO,
                "role={} from={} cause={} epoch={} leader={} lastLogged={} committed={} elapsedMs={}{}",
                change.to(),
                change.from(),
                change.reason(),
                change.epoch(),
                change.leader() == null ? "none" : change.leader(),
                change.last(),
                committed,
                elapsedMillis,
                change.detail().isEmpty() ? "" : " detail=\"" + change.detail() + "\"");
    }

    /**
     * Logs that the node is serving, with its downtime and epoch. The role line is written before the epoch is known.
     */
    public void logReady(PeerStatus status, long downMillis) {
        write(
                Level.INFO,
                "ready=true role={} epoch={} leader={} lastLogged={} committed={} downMs={}",
                status.role(),
                status.epoch(),
                status.leader(),
                status.last(),
                status.committed(),
                downMillis);
    }

    /** Logs a failover step: synchronisation plans and abandoned transfers at INFO, the rest at DEBUG. */
    public void logStep(FailoverStep step) {
        boolean important =
                step.kind() == FailoverStep.Kind.SYNCHRONISING || step.kind() == FailoverStep.Kind.HAND_OVER_GIVEN_UP;
        write(
                important ? Level.INFO : Level.DEBUG,
                "step={} peer={} epoch={} zxid={} detail=\"{}\"",
                step.kind(),
                step.peer(),
                step.epoch(),
                step.zxid(),
                step.detail());
    }

    /** Logs a warning at most every 10 s per kind, with the number of suppressed repeats. */
    public void warnRateLimited(String kind, String text) {
        int suppressed = Pinned.callLocked(lastWarnings, () -> countWarning(kind));
        if (suppressed >= 0) {
            write(Level.WARN, "{}{}", text, suppressed == 0 ? "" : " (" + suppressed + " similar warnings suppressed)");
        }
    }

    /** Returns how many warnings were suppressed before this one, or -1 if it is suppressed too. */
    private int countWarning(String kind) {
        long now = System.nanoTime();
        if (lastWarnings.size() >= KINDS_MAX && !lastWarnings.containsKey(kind)) {
            // Kinds name peers, and observers come and go.
            lastWarnings.values().removeIf(last -> now - last.atNanos >= REPEAT_NANOS);
        }
        String key = lastWarnings.size() < KINDS_MAX || lastWarnings.containsKey(kind) ? kind : "";
        LastWarning before = lastWarnings.get(key);
        if (before != null && now - before.atNanos < REPEAT_NANOS) {
            lastWarnings.put(key, new LastWarning(before.atNanos, before.suppressed + 1));
            return -1;
        }
        lastWarnings.put(key, new LastWarning(now, 0));
        return before == null ? 0 : before.suppressed;
    }
}
