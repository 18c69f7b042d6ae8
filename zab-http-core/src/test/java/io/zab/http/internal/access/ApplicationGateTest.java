package io.zab.http.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.PortThreads;
import io.zab.http.internal.http.Requests;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.Routes;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gate of an application with tokens that listens on all addresses. */
class ApplicationGateTest {
    private static final String TOKEN = "operator-0123456789";
    private static final List<Route> TABLE = route("/health/live", Need.NOTHING)
            .or(route("/", Need.NOTHING))
            .or(route("/metrics", Need.READ_OR_ADMIN))
            .or(route("/status", Need.READ_OR_ADMIN))
            .table();

    private final Values values = new Values(Launcher.ZAB);

    @TempDir
    Path directory;

    private static Routes route(String path, Need need) {
        return Routes.get(path, need, _ -> Response.json(200, Map.of()));
    }

    @BeforeEach
    void writeTokens() throws Exception {
        values.set(
                Key.HTTP_TOKENS,
                Files.writeString(directory.resolve("tokens"), TOKEN + " read").toString());
    }

    /** Sends the token, and describes the decision. */
    private String decide(String path, boolean loopback, boolean secure) {
        try (ApiSecurity gate = ApiSecurity.load(values, new InetSocketAddress(0), new PortThreads())) {
            Gate.Decision decision =
                    gate.check(Requests.get(path, loopback, secure, Map.of("Authorization", "Bearer " + TOKEN)), TABLE);
            return decision.rejection() != null
                    ? "refused with " + decision.rejection().status()
                    : decision.token() == null ? "anonymous" : "authorized";
        }
    }

    @Test
    void plaintextTokenWorksOnlyFromTheSameMachine() {
        assertThat(decide("/status", true, false)).isEqualTo("authorized");
        assertThat(decide("/status", false, false)).isEqualTo("refused with 403");
    }

    @Test
    void plaintextTokenFromAnotherMachineAddsNothingToAnOpenRoute() {
        for (String path : List.of("/health/live", "/metrics", "/")) {
            assertThat(decide(path, false, false)).as(path).isEqualTo("anonymous");
        }
    }

    @Test
    void allowPlaintextTokensAdmitsOtherMachines() {
        values.set(Key.HTTP_ALLOW_PLAINTEXT_TOKENS, "true");

        assertThat(decide("/status", false, false)).isEqualTo("authorized");
        assertThat(decide("/metrics", false, false)).isEqualTo("authorized");
    }

    @Test
    @Tag("integration")
    void besideHttpsOnlyProbesAndScrapesAnswerPlainHttp() throws Exception {
        HttpsCertificateTest.issue(directory, 100);
        values.set(Key.HTTP_CERT, directory.resolve("api.pem").toString());
        values.set(Key.HTTP_KEY, directory.resolve("api.key").toString());

        assertThat(decide("/status", false, true)).isEqualTo("authorized");
        assertThat(decide("/status", false, false)).isEqualTo("refused with 403");
        assertThat(decide("/status", true, false)).isEqualTo("refused with 403");
        assertThat(decide("/health/live", false, false)).isEqualTo("anonymous");
        assertThat(decide("/metrics", false, false)).isEqualTo("anonymous");
    }
}
