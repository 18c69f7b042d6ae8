package io.zab.zookeeper.internal.monitor;

import io.zab.zookeeper.internal.connection.FourLetterHandler;
import io.zab.zookeeper.internal.connection.Frontend;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Formats {@link Reports} in the layout of ZooKeeper's four-letter words, which health checks and exporters parse. */
public final class FourLetterWords implements FourLetterHandler {
    public static final List<String> SUPPORTED = List.of(
            "ruok", "srvr", "stat", "mntr", "conf", "isro", "envi", "cons", "wchs", "wchc", "wchp", "dump", "dirs");

    private static final List<String> UNSUPPORTED = List.of("crst", "gtmk", "hash", "srst", "stmk");
    /** The text before each field of a connection. */
    private static final List<String> CONNECTION_LABELS = List.of(
            " /",
            "[",
            "](queued=",
            ",recved=",
            ",sent=",
            ",sid=0x",
            ",lop=",
            ",est=",
            ",to=",
            ",lcxid=0x",
            ",lzxid=0x",
            ",lresp=",
            ",llat=",
            ",minlat=",
            ",avglat=",
            ",maxlat=");

    private static final int LARGE_CHARS = 256 * 1024;
    /** A large answer is reused for this many times as long as it took, so that polling leaves time for the clients. */
    private static final int REUSE_FACTOR = 10;

    private record Recent(SoftReference<String> text, long until) {}

    private final Reports reports;
    private final Set<String> allowed;
    private final Supplier<Frontend> frontend;
    private final Map<String, Recent> recent = new HashMap<>();

    public FourLetterWords(Reports reports, Set<String> allowed, Supplier<Frontend> frontend) {
        this.reports = reports;
        this.allowed = allowed;
        this.frontend = frontend;
    }

    @Override
    public @Nullable String answer(int bytes) {
        String word =
                new String(ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array(), StandardCharsets.US_ASCII);
        if (UNSUPPORTED.contains(word)) {
            return word + " is not supported by zab.\n";
        } else if (!SUPPORTED.contains(word)) {
            return null;
        } else if (!allowed.contains(word)) {
            return word + " is not executed because it is not in the whitelist.\n";
        }
        long began = System.nanoTime();
        recent.values().removeIf(each -> began - each.until() >= 0);
        Recent earlier = recent.get(word);
        String text = earlier == null ? null : earlier.text().get();
        if (text == null) {
            text = format(word, reports.run(Reports.primaryName(word).orElseThrow(), frontend.get()));
            if (text.length() > LARGE_CHARS) {
                recent.put(
                        word,
                        new Recent(new SoftReference<>(text), began + REUSE_FACTOR * (System.nanoTime() - began)));
            }
        }
        return text;
    }

    private String format(String word, Map<String, Object> report) {
        if (report.containsKey("error")) {
            String reason = report.containsKey("reason") ? "Reason: " + report.get("reason") + "\n" : "";
            return word.equals("isro") ? "null" : Reports.NOT_SERVING + "\n" + reason;
        }
        report.remove("command");
        String version = "Zookeeper version: " + report.get("version") + "\n";
        String text = switch (word) {
            case "ruok" -> "imok";
            case "isro" -> "rw";
            case "srvr" -> version + summary(report);
            case "stat" -> version + "Clients:\n" + connections(report) + summary(report);
            case "cons" -> connections(report);
            case "mntr" -> lines(report, "zk_", "\t", "");
            case "conf" -> configuration();
            case "envi" -> "Environment:\n" + lines(report, "", "=", "");
            case "dirs" -> lines(report, "", ": ", "");
            case "dump" -> dump(report);
            case "wchc" -> groups(map(report, "session_id_to_watched_paths"), "") + "\n";
            case "wchp" -> groups(map(report, "path_to_session_ids"), "") + "\n";
            default ->
                report.get("num_connections") + " connections watching " + report.get("num_paths")
                        + " paths\nTotal watches:" + report.get("num_total_watches") + "\n";
        };
        return report.containsKey("truncated") ? text + "Truncated: the list is too long\n" : text;
    }

    private static String summary(Map<String, Object> report) {
        Map<?, ?> stats = map(report, "server_stats");
        return String.format(
                Locale.ROOT,
                "Latency min/avg/max: %s/%s/%s\nReceived: %s\nSent: %s\nConnections: %s\nOutstanding: %s\nZxid: 0x%x\nMode: %s\nNode count: %s\n",
                stats.get("min_latency"),
                stats.get("avg_latency"),
                stats.get("max_latency"),
                stats.get("packets_received"),
                stats.get("packets_sent"),
                stats.get("num_alive_client_connections"),
                stats.get("outstanding_requests"),
                (Long) stats.get("last_processed_zxid"),
                stats.get("server_state"),
                report.get("node_count"));
    }

    private static String connections(Map<String, Object> report) {
        StringBuilder text = new StringBuilder();
        for (String port : List.of("connections", "secure_connections")) {
            for (Object connection : (List<?>) Objects.requireNonNull(report.get(port))) {
                int field = 0;
                for (Object value : ((Map<?, ?>) connection).values()) {
                    String label = CONNECTION_LABELS.get(field++);
                    text.append(label).append(label.endsWith("0x") ? Long.toHexString((Long) value) : value);
                }
                text.append(")\n");
            }
        }
        return text.append('\n').toString();
    }

    private String configuration() {
        StringBuilder text = new StringBuilder(lines(reports.configuration(), "", "=", ""));
        if (!reports.isStandalone()) {
            Map<Integer, String> voters = reports.voters();
            // Elections use the same port as the log.
            voters.replaceAll((_, address) -> address + address.substring(address.lastIndexOf(':')));
            text.append("membership: \n").append(lines(voters, "server.", "=", ":participant"));
        }
        return text.toString();
    }

    private static String dump(Map<String, Object> report) {
        Map<?, ?> sessions = map(report, "session_id_to_timeout");
        Map<?, ?> ephemerals = map(report, "session_id_to_ephemeral_paths");
        return "SessionTracker dump:\nGlobal Sessions(" + sessions.size() + "):\n" + lines(sessions, "", "\t", "ms")
                + "ephemeral nodes dump:\nSessions with Ephemerals (" + ephemerals.size() + "):\n"
                + groups(ephemerals, ":");
    }

    private static Map<?, ?> map(Map<String, Object> report, String key) {
        return (Map<?, ?>) Objects.requireNonNull(report.get(key));
    }

    private static String groups(Map<?, ?> groups, String suffix) {
        StringBuilder text = new StringBuilder();
        groups.forEach((key, members) -> {
            append(text, key).append(suffix).append('\n');
            ((List<?>) members)
                    .forEach(member -> append(text.append('\t'), member).append('\n'));
        });
        return text.toString();
    }

    private static String lines(Map<?, ?> values, String prefix, String separator, String suffix) {
        StringBuilder text = new StringBuilder();
        values.forEach((name, value) -> {
            append(text.append(prefix), name).append(separator);
            append(text, value.toString()).append(suffix).append('\n');
        });
        return text.toString();
    }

    /** Appends a session id or text. A client can watch any string, which must not add lines or control a terminal. */
    private static StringBuilder append(StringBuilder text, Object value) {
        if (value instanceof Long session) {
            return text.append("0x").append(Long.toHexString(session));
        }
        String raw = value.toString();
        for (int i = 0; i < raw.length(); i++) {
            char c = raw.charAt(i);
            switch (Character.getType(c)) {
                case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                    text.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
                default -> text.append(c);
            }
        }
        return text;
    }
}
