package io.zab.server.client;

import io.zab.server.client.NodeClient.Answer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Tells a node's responses from those of another program by their form, which a proxy does not change. */
final class Replies {
    /** A proxy that compresses a body may add a prefix or a suffix to its tag. */
    private static final Pattern ZXID_TAG = Pattern.compile("(W/)?[0-9]+:[0-9]+(-\\w+)?");

    /** A successful response has one of the members that are listed for the first segment of its path. */
    private static final Map<String, List<String>> MEMBERS = Map.ofEntries(
            Map.entry("status", List.of("lastZxid")),
            Map.entry("members", List.of("voters")),
            Map.entry("leader", List.of("previousLeader")),
            Map.entry("replicas", List.of("summary", "zxid")),
            Map.entry("upgrade", List.of("summary")),
            Map.entry("kv", List.of("zxid")),
            Map.entry("locks", List.of("request")),
            Map.entry("holds", List.of("holds", "released")),
            Map.entry("jobs", List.of("jobs", "job", "released")),
            Map.entry("queues", List.of("idString", "leased", "messages")),
            Map.entry("config", List.of("revision", "existed", "entries")),
            Map.entry("work", List.of("items", "item", "worker")),
            Map.entry("records", List.of("records", "value", "changes")),
            Map.entry("console", List.of("denied", "entries", "name", "count")));

    private Replies() {}

    static boolean isForeign(Answer answer) {
        int status = answer.status();
        if (status >= 300) {
            // A proxy in front of a node has its own pages for the other errors. Many frameworks repeat the status.
            return (status <= 400 || status == 404 || status == 405)
                    && (!(answer.json().get("error") instanceof String)
                            || answer.json().containsKey("status"));
        }
        if (answer.path().startsWith("/records/") && answer.body().length == 0) {
            return false; // An export has gone to its stream.
        }
        String etag = answer.etag();
        if (etag != null && ZXID_TAG.matcher(etag).matches()) {
            return false;
        }
        return MEMBERS.getOrDefault(answer.path().split("/", 3)[1], List.of()).stream()
                .noneMatch(answer.json()::containsKey);
    }
}
