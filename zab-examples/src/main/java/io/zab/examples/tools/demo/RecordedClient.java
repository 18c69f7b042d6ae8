package io.zab.examples.tools.demo;

import io.zab.Zxid;
import io.zab.server.client.NodeClient;
import io.zab.testkit.history.HistoryRecorder;
import io.zab.testkit.history.KeyValueInput;
import io.zab.testkit.history.KeyValueOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client of one node that records every request and response. Not thread-safe. */
final class RecordedClient {
    // Longer than a pause, so that a resumed node still answers earlier requests. Those responses might be stale.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final int number;
    private final NodeProcess node;
    private final NodeClient client;
    private final HistoryRecorder<KeyValueInput<String>, KeyValueOutput<String>> recorder;
    private final boolean local;
    private final Consumer<Unknown> unknown;

    /**
     * Creates a client.
     *
     * @param number the client's number in the history
     * @param node the node to send requests to
     * @param local whether to use local reads, which may be stale
     * @param unknown receives each write with an unknown outcome
     */
    RecordedClient(
            int number,
            NodeProcess node,
            NodeClient client,
            HistoryRecorder<KeyValueInput<String>, KeyValueOutput<String>> recorder,
            boolean local,
            Consumer<Unknown> unknown) {
        this.number = number;
        this.node = node;
        this.client = client;
        this.recorder = recorder;
        this.local = local;
        this.unknown = unknown;
    }

    /** Reads a key. Returns null if the read failed. */
    @Nullable
    KeyValueOutput<String> read(String key) throws InterruptedException {
        var call = recorder.call(number, key, KeyValueInput.get());
        String path = "/kv/" + key + "?timeout=" + TIMEOUT.toMillis() + (local ? "&local=true" : "");
        KeyValueOutput<String> output = null;
        try {
            NodeClient.Answer answer = client.get(node.http(), path, TIMEOUT);
            if (answer.status() == 200) {
                output = new KeyValueOutput.Found<>(answer.text(), zxid(answer.etag()));
            } else if (answer.status() == 404) {
                output = new KeyValueOutput.Missing<>();
            }
        } catch (IOException _) {
            // A failed read has no effect on the history.
        }
        if (output == null) {
            call.noEffect();
        } else {
            call.ok(output);
        }
        return output;
    }

    /** Sends a put, which may be conditional, or an unconditional delete. Returns null if the request failed. */
    @Nullable
    KeyValueOutput<String> change(String key, KeyValueInput<String> input) throws InterruptedException {
        var call = recorder.call(number, key, input);
        int kills = node.kills();
        try {
            NodeClient.Answer answer = input instanceof KeyValueInput.Put<String> put
                    ? client.put(
                            node.http(),
                            key,
                            put.value().getBytes(StandardCharsets.UTF_8),
                            TIMEOUT,
                            headers(put.condition()))
                    : client.delete(node.http(), key, TIMEOUT);
            KeyValueOutput<String> output = changed(input, answer);
            if (output != null) {
                call.ok(output);
            } else if (answer.notApplied()) {
                call.noEffect();
            } else {
                call.unknown();
                unknown.accept(new Unknown(key, node.id(), false, "HTTP " + answer.status() + ": " + answer.error()));
            }
            return output;
        } catch (NodeClient.NotConnectedException _) {
            call.noEffect();
        } catch (IOException e) {
            call.unknown();
            unknown.accept(new Unknown(key, node.id(), node.killedSince(kills), "no answer: " + e));
        }
        return null;
    }

    private static @Nullable KeyValueOutput<String> changed(KeyValueInput<String> input, NodeClient.Answer answer) {
        Map<String, @Nullable Object> json = answer.json();
        if (answer.status() == 412) {
            return new KeyValueOutput.RefusedAt<>(zxid(json.get("zxid")));
        }
        if (answer.status() != 200) {
            return null;
        }
        return input instanceof KeyValueInput.Put
                ? new KeyValueOutput.Written<>(zxid(json.get("zxid")))
                : new KeyValueOutput.Removed<>(zxid(json.get("zxid")), Boolean.TRUE.equals(json.get("existed")));
    }

    private static String[] headers(KeyValueInput.Condition<String> condition) {
        if (condition instanceof KeyValueInput.Condition.VersionIs<String> is) {
            return new String[] {"If-Match", is.version().toString()};
        }
        return condition instanceof KeyValueInput.Condition.Absent
                ? new String[] {"If-None-Match", "*"}
                : new String[0];
    }

    private static @Nullable Zxid zxid(@Nullable Object text) {
        return text == null ? null : Zxid.parse(text.toString());
    }
}
