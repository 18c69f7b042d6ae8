package io.zab.examples.tools.demo;

import io.zab.server.client.NodeClient;
import io.zab.server.client.NodeClient.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Sends the demo's requests to the recipe routes. A node may be down at any time. Thread-safe. */
final class RecipeRequests {
    /** The status of a request that was sent but not answered. */
    static final int NO_ANSWER = 0;

    /** The status of a request that could not be sent. */
    static final int NOT_SENT = -1;

    /** The default timeout of the routes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final NodeClient client;

    RecipeRequests(NodeClient client) {
        this.client = client;
    }

    Answer send(NodeProcess node, String method, String path) throws InterruptedException {
        return send(node, method, path, "");
    }

    Answer send(NodeProcess node, String method, String path, String body) throws InterruptedException {
        try {
            return client.send(node.http(), method, path, body.getBytes(StandardCharsets.UTF_8), TIMEOUT);
        } catch (IOException e) {
            return new Answer(
                    "", "", e instanceof NodeClient.NotConnectedException ? NOT_SENT : NO_ANSWER, null, new byte[0]);
        }
    }
}
