package io.zab.http.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdminGuardTest {
    private final RouteTable guarded = () -> List.of(new Route(
            "POST", "/admin", Need.ADMIN, (_, _) -> CompletableFuture.completedFuture(Response.json(200, "done"))));

    private static Request request(String path, boolean fromLoopback, Map<String, String> headers) {
        return new Request(
                "POST",
                path,
                Map.of(),
                headers::get,
                new byte[0],
                Duration.ZERO,
                new Request.Client("client", fromLoopback, false, null));
    }

    private int status(boolean fromLoopback, Map<String, String> headers) {
        return guarded.handle(request("/admin", fromLoopback, headers), Runnable::run)
                .join()
                .status();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:8081", "127.0.0.2", "LocalHost:9", "[::1]:8081", "[0:0:0:0:0:0:0:1]:8081"})
    void acceptsLocalProgram(String host) {
        assertThat(status(true, Map.of("Host", host))).isEqualTo(200);
    }

    @Test
    void acceptsTheNodesOwnPage() {
        assertThat(status(
                        true,
                        Map.of("Host", "localhost:1", "Origin", "http://localhost:1", "Sec-Fetch-Site", "same-origin")))
                .isEqualTo(200);
    }

    @Test
    void rejectsRemoteClientWhateverItsHostHeader() {
        assertThat(status(false, Map.of("Host", "127.0.0.1:8081"))).isEqualTo(403);
    }

    @Test
    void acceptsAdministratorFromAnotherMachineThroughAProxy() {
        Request request = request("/admin", false, Map.of("Host", "node.example", "Via", "1.1 proxy"));

        assertThat(AdminGuard.check(request)).isNotNull();
        assertThat(AdminGuard.check(request.withToken(new Gate.Token("0", true, false, true))))
                .isNull();
    }

    @Test
    void rejectsRequestWithoutHostHeader() {
        assertThat(status(true, Map.of())).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "Host, site.example:8081",
        "Host, 127.0.0.1.site.example",
        "Host, localhost.site.example:8081",
        "Origin, http://site.example",
        "Origin, http://127.0.0.1:8082",
        "Origin, null",
        "Sec-Fetch-Site, cross-site",
        "Sec-Fetch-Site, same-site",
        "Forwarded, for=192.0.2.1",
        "X-Forwarded-For, 192.0.2.1",
        "X-Forwarded-Host, site.example",
        "X-Forwarded-Proto, http"
    })
    void rejectsForeignHeader(String name, String value) {
        Map<String, String> headers = new HashMap<>(Map.of("Host", "127.0.0.1:8081"));
        headers.put(name, value);
        assertThat(status(true, headers)).isEqualTo(403);
    }

    @Test
    void leavesOtherPathsToOtherRoutes() {
        assertThat(guarded.handle(request("/status", false, Map.of()), Runnable::run))
                .isNull();
    }
}
