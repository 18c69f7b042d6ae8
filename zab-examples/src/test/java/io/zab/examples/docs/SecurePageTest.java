package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.kv.KvStore;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the OpenSSL commands of docs/operate/secure.md and the Java of docs/reference/security.md. */
@Tag("long")
@Timeout(180)
class SecurePageTest {
    private static final Path PAGE = Path.of("..", "docs", "operate", "secure.md");
    private static final Pattern SCRIPT = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

    private final List<NettyTransport> transports = new ArrayList<>();
    private final List<ZabNode> nodes = new ArrayList<>();
    private final List<Integer> ports = FreePorts.find(3);

    @TempDir
    Path keys;

    SecurePageTest() throws IOException {}

    @AfterEach
    void close() {
        nodes.forEach(ZabNode::close);
        transports.forEach(NettyTransport::close);
    }

    @Test
    void nodesWithASharedKeyFormACluster() throws Exception {
        Path keyFile = keys.resolve("cluster.key");
        Tls.createSharedKey(keyFile);

        startCluster(_ -> withSharedKey(keyFile));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
    void nodesWithOpenSslCertificatesOfferOnlyTls13AndRequireACertificate() throws Exception {
        assumeTrue(sh("openssl version").matches("(?s)OpenSSL [3-9].*"), "needs OpenSSL 3");
        sh(script("openssl req"));

        startCluster(this::withCertificate);

        List<String> probes = script("openssl s_client")
                .replace(":7401", ":" + ports.get(0))
                .lines()
                .toList();
        assertThat(sh(probes.get(0))).contains("alert protocol version");
        assertThat(sh(probes.get(1)))
                .contains("TLSv1.3")
                .containsAnyOf("alert bad certificate", "alert certificate required");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
    void observersShareOneOpenSslCertificate() throws Exception {
        assumeTrue(sh("openssl version").matches("(?s)OpenSSL [3-9].*"), "needs OpenSSL 3");
        sh(script("openssl req"));
        sh(script("zab://example/observer"));
        Tls shared = Tls.pem(keys.resolve("observer.pem"), keys.resolve("observer.key"), keys.resolve("ca.pem"));

        for (int id = 1; id <= 3; id++) {
            nodes.add(builder(withCertificate(id)).id(id).dynamicMembership().start());
        }
        for (int i = 0; i < 2; i++) {
            nodes.add(builder(NettyTransport.builder().tls(shared).build())
                    .observer()
                    .start());
        }

        awaitSecured();
    }

    private static NettyTransport withSharedKey(Path keyFile) {
        Tls tls = Tls.sharedKey(keyFile);
        NettyTransport transport = NettyTransport.builder().tls(tls).build();
        return transport;
    }

    private NettyTransport withCertificate(int id) {
        String name = "node-" + id;
        Tls tls = Tls.pem(keys.resolve(name + ".pem"), keys.resolve(name + ".key"), keys.resolve("ca.pem"));
        NettyTransport transport = NettyTransport.builder().tls(tls).build();
        return transport;
    }

    private void startCluster(IntFunction<NettyTransport> transport) throws Exception {
        for (int id = 1; id <= 3; id++) {
            nodes.add(builder(transport.apply(id)).id(id).start());
        }
        awaitSecured();
    }

    private ZabNodeBuilder builder(NettyTransport transport) {
        transports.add(transport);
        return ZabNode.builder()
                .cluster("example")
                .peers("1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d".formatted(ports.toArray()))
                .dataDir(keys.resolve("data-" + transports.size()))
                .transport(transport)
                .stateMachine(new KvStore());
    }

    private void awaitSecured() throws Exception {
        for (ZabNode node : nodes) {
            node.awaitReady(Duration.ofSeconds(60));
        }
        assertThat(transports)
                .allSatisfy(it -> assertThat(it.security().plaintextLinks()).isEmpty());
    }

    /** Returns the page's shell block that contains {@code command}. */
    private static String script(String command) throws IOException {
        return SCRIPT.matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(command))
                .findFirst()
                .orElseThrow();
    }

    /** Runs a script in the key directory and returns all that it printed. */
    private String sh(String script) throws IOException, InterruptedException {
        Path output = keys.resolve("output.txt");
        Process process = new ProcessBuilder("sh", "-c", script)
                .directory(keys.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).as(script).isTrue();
            return Files.readString(output);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
