package io.zab.http.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocalGateTest {
    private static final Map<String, String> LOCAL = Map.of("Host", "127.0.0.1:8081");

    private final List<Route> table = List.of(
            route("GET", "/health/live", Need.NOTHING),
            route("GET", "/metrics", Need.READ_OR_ADMIN),
            route("GET", "/holds/{name}", Need.READ_OR_ADMIN),
            route("GET", "/kv/{key}", Need.READ),
            route("DELETE", "/kv/{key}", Need.WRITE));

    private static Route route(String method, String path, Need need) {
        return new Route(method, path, need, (_, _) -> new CompletableFuture<>());
    }

    private boolean admits(String method, String path, boolean fromLoopback, Map<String, String> headers) {
        Request.Client client = new Request.Client("client", fromLoopback, false, null);
        Request request = new Request(method, path, Map.of(), headers::get, new byte[0], Duration.ZERO, client);
        Gate gate = new LocalGate(LocalGate.MONITORING::contains, "");
        return gate.check(request, table).rejection() == null;
    }

    @ParameterizedTest
    @CsvSource({
        "true, GET, /health/live",
        "true, GET, /metrics",
        "false, PUT, /metrics",
        "false, GET, /holds/a",
        "false, GET, /kv/a",
        "false, DELETE, /kv/a",
        "false, GET, /undeclared"
    })
    void anotherMachineMayOnlyMonitor(boolean admitted, String method, String path) {
        assertThat(admits(method, path, false, LOCAL)).isEqualTo(admitted);
        assertThat(admits(method, path, true, LOCAL)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.1.1:1", "[::1]:1", "0.0.0.0:1", "[::]:1", "[0:0:0:0:0:0:0:0]:1"})
    void admitsTheAddressesOfThisMachine(String host) {
        assertThat(admits("GET", "/kv/a", true, Map.of("Host", host))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"site.example:1", "localhost.site.example", "127.0.0.1.site.example", "192.0.2.1:1"})
    void rejectsAnyOtherHost(String host) {
        assertThat(admits("GET", "/kv/a", true, Map.of("Host", host))).isFalse();
    }

    @Test
    void admitsALocalScriptThatSendsNoHeaders() {
        assertThat(admits("GET", "/kv/a", true, Map.of())).isTrue();
    }
}
