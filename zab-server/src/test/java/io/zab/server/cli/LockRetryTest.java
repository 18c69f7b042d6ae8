package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.json.Json;
import io.zab.server.program.ExitStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the {@code lock} command does not queue behind an earlier request of its own. */
@Tag("long")
class LockRetryTest {
    @Test
    void waitsForASlowNodeInsteadOfRequestingTheLockAgain() throws Exception {
        assertThat(methodsSent(5, 409)).containsExactly("POST", "PUT");
    }

    @Test
    void withdrawsARequestWhosePollFailedBeforeItSendsTheNext() throws Exception {
        assertThat(methodsSent(0, 503))
                .startsWith("POST", "PUT", "DELETE", "POST")
                .endsWith("DELETE");
    }

    /** Runs the command against a node that accepts every request for the lock, and fails every poll. */
    private static List<String> methodsSent(int firstDelaySeconds, int pollStatus) throws Exception {
        List<String> methods = new CopyOnWriteArrayList<>();
        try (HttpServer node = HttpServer.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            node.serve((request, _) -> {
                int delay = methods.isEmpty() ? firstDelaySeconds : 0;
                methods.add(request.method());
                Response response =
                        Response.json(request.method().equals("PUT") ? pollStatus : 200, Json.object("request", "1"));
                return new CompletableFuture<Response>().completeOnTimeout(response, delay, TimeUnit.SECONDS);
            });
            int port = node.address().getPort();
            CommandRun.expect(ExitStatus.FAILED, "lock", "job", "--server", port, "--timeout", 60_000, "--", "true");
        }
        return methods;
    }
}
