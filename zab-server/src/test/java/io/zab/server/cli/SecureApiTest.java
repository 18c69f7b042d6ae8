package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.http.internal.http.RawClient;
import io.zab.server.ChildJvm;
import io.zab.server.Main;
import io.zab.transport.netty.keys.HttpsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Secures a node's API with the commands of docs/operate/secure.md. */
@Tag("integration")
@Timeout(240)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
class SecureApiTest {
    private static final Pattern SCRIPT = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);
    private static final String NODE = "node --id 1 --peers 1=127.0.0.1:7401 --data data ";
    private static final String APP = " --server 8081 --ca-file api.pem --token-file app.token --timeout 60000";

    @TempDir
    Path directory;

    private LocalShell shell;

    @BeforeEach
    void createFiles() throws Exception {
        shell = new LocalShell(directory);
        assumeTrue(sh("openssl version").matches("(?s)OpenSSL [3-9].*"), "needs OpenSSL 3");
        sh(script("example API"));
    }

    @AfterEach
    void close() throws Exception {
        shell.close();
    }

    private void startNode() throws Exception {
        shell.script(script("--http-tokens")
                .lines()
                .map(line -> line.replace("hello", "hello --timeout 60000"))
                .toList());
    }

    @Test
    void commandsNeedTheRightTokenAndATrustedCertificate() throws Exception {
        startNode();

        assertThat(shell.run(0, "get greeting" + APP).out()).isEqualTo("hello\n");
        assertThat(shell.run(0, "status" + APP).out()).contains("HTTPS, tokens required; certificate expires");
        assertThat(shell.run(1, "backup --out other" + APP).err()).contains("the right admin");
        assertThat(shell.run(1, "put a b" + APP.replace("app.", "monitor.")).err())
                .contains("the right write");
        assertThat(shell.run(1, "get a --server 8081 --ca-file api.pem").err()).contains("--token-file");
        assertThat(shell.run(1, "put a b --server 8081").err()).contains("serves HTTPS");
        assertThat(shell.run(1, "put a b --server https://127.0.0.1:8081").err())
                .contains("certificate is not accepted")
                .doesNotContain("outcome is unknown");
        assertThat(shell.run(1, "get a" + APP.replace("8081", "localhost:" + shell.port(8081)))
                        .err())
                .contains("certificate is not accepted");
        try (RawClient plain = new RawClient(shell.port(8081))) {
            assertThat(plain.ask("GET /health/live").status()).isEqualTo(200);
            assertThat(plain.ask("GET https://localhost/status").status()).isIn(400, 403);
        }

        String output = sh(
                "ZAB_API_TOKEN=$(cat app.token) \"$0\" -XX:TieredStopAtLevel=1 -cp \"$1\" " + Main.class.getName()
                        + " lock a --ttl 60000 --timeout 60000 --log trace --ca-file api.pem --server "
                        + shell.port(8081) + " -- env",
                ChildJvm.JAVA,
                System.getProperty("java.class.path"));
        assertThat(output)
                .contains("ZAB_LOCK_TOKEN=")
                .doesNotContain(Files.readString(directory.resolve("app.token")).strip());
    }

    @Test
    void nodeReloadsTokensAndCertificate() throws Exception {
        startNode();
        sh("cp app.token old.token; cp api.pem old.pem");

        sh(script("example API"));
        awaitOutput("get greeting" + APP, "hello");

        assertThat(shell.run(1, "get greeting" + APP.replace("app.", "old.")).err())
                .contains("not in this node's token file");
        assertThat(shell.run(1, "get greeting" + APP.replace("api.", "old.")).err())
                .contains("certificate is not accepted");

        sh("echo broken > api.key");
        awaitOutput("status" + APP, "The previous certificate stays in use");

        HttpsURLConnection metrics =
                (HttpsURLConnection) URI.create("https://127.0.0.1:" + shell.port(8081) + "/metrics")
                        .toURL()
                        .openConnection();
        metrics.setSSLSocketFactory(
                HttpsFiles.trusting(directory.resolve("api.pem")).getSocketFactory());
        metrics.setReadTimeout(60_000);
        metrics.setRequestProperty(
                "Authorization",
                "Bearer " + Files.readString(directory.resolve("monitor.token")).strip());
        try (InputStream body = metrics.getInputStream()) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                    .containsPattern("zab_http_reload_failed\\{.*} 1")
                    .containsPattern("zab_http_certificate_expiry_seconds\\{.*} [\\d.]+E9");
        }
    }

    @Test
    void refusesSettingsThatWouldExposeAToken() throws Exception {
        assertThat(shell.run(2, NODE + "--http 0.0.0.0:0 --http-tokens tokens").err())
                .contains("unencrypted");
        assertThat(shell.run(2, NODE + "--http 8081 --http-cert api.pem").err()).contains("--http-key is missing");
        assertThat(shell.run(2, NODE + "--http 8081 --http-tokens app.token").err())
                .contains("line 1");
        assertThat(directory.resolve("data")).doesNotExist();
        assertThat(shell.run(2, "status --token-file app.token --server 0.0.0.0:" + shell.port(8081))
                        .err())
                .contains("unencrypted");
        for (String option : List.of("--token secret", "--token=secret", "--token-file secret")) {
            assertThat(shell.run(2, "status --server 8081 " + option).err())
                    .contains("--token-file")
                    .doesNotContain("secret");
        }
    }

    @Test
    void explainsHttpsToAPlainNode() throws Exception {
        shell.node(NODE.substring("node ".length()) + "--http 8081");

        assertThat(shell.run(1, "put a b" + APP).err()).contains("does not serve HTTPS");
    }

    private void awaitOutput(String command, String text) {
        RawClient.await(command + " prints " + text, () -> {
            CommandRun run = shell.runOnce(command);
            try {
                return run.status() == 0 && run.out().contains(text);
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }

    private static String script(String part) throws IOException {
        return SCRIPT.matcher(Files.readString(Path.of("../docs/operate/secure.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(part))
                .findFirst()
                .orElseThrow();
    }

    private String sh(String script, String... arguments) throws Exception {
        Path output = directory.resolve("output.txt");
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.command().addAll(List.of(arguments));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).as(script).isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
