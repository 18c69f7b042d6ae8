package io.zab.examples.tools.demo;

import io.zab.Zxid;
import io.zab.http.internal.json.JsonReader;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The full state of one node.
 *
 * @param node the node's id
 * @param zxid the last applied transaction
 * @param sha256 the digest that the node computed
 * @param entries all entries by key
 */
record NodeState(int node, Zxid zxid, String sha256, Map<String, Entry> entries) {
    /**
     * The entry of one key.
     *
     * @param zxid the zxid of the key's last change
     * @param value the value as text
     */
    record Entry(Zxid zxid, String value) {}

    /** Fetches the state of a node. There must be no concurrent writes. */
    static NodeState of(NodeProcess node, NodeClient client) throws IOException, InterruptedException {
        Duration timeout = Duration.ofSeconds(20);
        Map<String, @Nullable Object> dump =
                answer(node, client, "/dump?local=true", timeout).json();
        Map<String, Entry> entries = new HashMap<>();
        for (String line :
                answer(node, client, "/entries?local=true", timeout).text().split("\n")) {
            if (!line.isEmpty()) {
                Map<String, @Nullable Object> entry = JsonReader.parseObject(line);
                byte[] value = Base64.getDecoder().decode(String.valueOf(entry.get("base64")));
                entries.put(
                        String.valueOf(entry.get("key")),
                        new Entry(
                                Zxid.parse(String.valueOf(entry.get("zxid"))),
                                new String(value, StandardCharsets.UTF_8)));
            }
        }
        return new NodeState(
                node.id(), Zxid.parse(String.valueOf(dump.get("zxid"))), String.valueOf(dump.get("sha256")), entries);
    }

    private static NodeClient.Answer answer(NodeProcess node, NodeClient client, String path, Duration timeout)
            throws IOException, InterruptedException {
        NodeClient.Answer answer = client.get(node.http(), path, timeout);
        if (answer.status() != 200) {
            throw new IOException("Node " + node.id() + " returned an error for " + path + ": " + answer.error());
        }
        return answer;
    }
}
