package io.zab.zookeeper.internal.connection;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Reads a frontend for one report, on the server's thread. Its lists share a size limit, because clients wait meanwhile. */
public final class Inspection {
    private static final int CHARS_MAX = 8 << 20;
    private static final int ENTRY_CHARS = 24;
    private static final int CONNECTION_CHARS = 256;

    private final Frontend server;
    private long charsLeft;

    public Inspection(Frontend server) {
        this.server = server;
        this.charsLeft = Math.min(CHARS_MAX, server.settings().clientBytesMax() / 16);
    }

    /** Returns whether a list has reached the limit. */
    public boolean isTruncated() {
        return charsLeft < 0;
    }

    private boolean admit(int chars) {
        charsLeft -= ENTRY_CHARS + (long) chars;
        return !isTruncated();
    }

    /** Counts the characters that JSON escapes at their escaped length. */
    private boolean admit(String path) {
        int chars = 0;
        for (int i = 0; i < path.length(); i++) {
            chars += path.charAt(i) < ' ' || path.charAt(i) > '~' ? 6 : 1;
        }
        return admit(chars);
    }

    public long dataSize() {
        return server.state().tree().index().dataSize();
    }

    public long treeBytesMax() {
        return server.settings().treeBytesMax();
    }

    public Duration followerTimeout() {
        return Duration.ofNanos(server.settings().timing().followerTimeout());
    }

    public Durations readLatency() {
        return server.counters().readLatency;
    }

    public Durations updateLatency() {
        return server.counters().updateLatency;
    }

    public long pendingSyncs() {
        return server.connections().all().stream()
                .map(Connection::pipeline)
                .filter(Objects::nonNull)
                .mapToLong(Pipeline::pendingSyncs)
                .sum();
    }

    public long watchingConnections() {
        return server.connections().all().stream()
                .filter(each -> !each.watches.isEmpty())
                .count();
    }

    /** Describes the connections of one port, with the fields in the order of {@code cons}. */
    public List<Map<String, Object>> connections(boolean secure, boolean withSessions) {
        List<Map<String, Object>> all = new ArrayList<>();
        for (Connection each : server.connections().all()) {
            if (each.channel.isSecure() == secure && admit(withSessions ? CONNECTION_CHARS : CONNECTION_CHARS / 4)) {
                Pipeline requests = each.pipeline();
                String address = each.channel.remoteAddress().toString();
                Map<String, Object> values = new LinkedHashMap<>();
                values.put("remote_socket_address", address.substring(address.indexOf('/') + 1));
                values.put("interest_ops", each.isReading() ? 1 : 0);
                values.put("outstanding_requests", requests == null ? 0 : requests.size());
                values.put("packets_received", each.received);
                values.put("packets_sent", each.sent);
                if (withSessions && requests != null) {
                    values.put("session_id", requests.session().id());
                    values.put("last_operation", requests.replies.operation());
                    values.put("established", each.establishedMillis);
                    values.put(
                            "session_timeout",
                            TimeUnit.NANOSECONDS.toMillis(requests.session().timeout()));
                    requests.replies.describe(values);
                }
                all.add(values);
            }
        }
        return all;
    }

    public Map<Long, List<String>> watchesBySession() {
        Map<Long, List<String>> all = new LinkedHashMap<>();
        for (Connection each : server.connections().all()) {
            Pipeline requests = each.pipeline();
            for (String path : each.watches.keySet()) {
                if (requests == null || !admit(path)) {
                    break;
                }
                all.computeIfAbsent(requests.session().id(), _ -> new ArrayList<>())
                        .add(path);
            }
        }
        return all;
    }

    public Map<String, List<Long>> watchesByPath() {
        Map<String, List<Long>> all = new LinkedHashMap<>();
        watchesBySession()
                .forEach((session, paths) -> paths.forEach(path ->
                        all.computeIfAbsent(path, _ -> new ArrayList<>(1)).add(session)));
        return all;
    }

    public Map<Long, List<String>> ephemerals() {
        Map<Long, List<String>> all = new LinkedHashMap<>();
        for (var session : server.state().tree().index().ephemerals()) {
            for (var path : session.value()) {
                if (!admit(path.key())) {
                    return all;
                }
                all.computeIfAbsent(session.key(), _ -> new ArrayList<>()).add(path.key());
            }
        }
        return all;
    }

    /** Returns the timeouts of the cluster's sessions in milliseconds. */
    public Map<Long, Integer> sessionTimeouts() {
        Map<Long, Integer> all = new LinkedHashMap<>();
        for (var session : server.state().sessions().byId()) {
            if (!admit(ENTRY_CHARS)) {
                break;
            }
            all.put(session.key(), session.value().timeoutMillis());
        }
        return all;
    }
}
