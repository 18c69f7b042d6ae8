package io.zab.spring.consumer;

import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.spring.Contexts;
import io.zab.spring.TestIdentity;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The billing application as node 1, and two plain nodes in this JVM. All links use mutual TLS. */
final class BillingCluster implements AutoCloseable {
    final ChildProcess application;

    private final Path directory;
    private final String peers = Contexts.peers(3);
    private final List<NettyTransport> transports = new ArrayList<>();
    private final List<ZabNode> nodes = new ArrayList<>();

    /** Starts the application with the first of the identities, all of which it trusts. */
    BillingCluster(Path jar, Path directory, List<TestIdentity> identities) throws IOException {
        this.directory = directory;
        Files.writeString(
                Files.createDirectory(directory.resolve("tls")).resolve("ca.crt"),
                identities.stream().map(TestIdentity::certificate).collect(Collectors.joining()));
        writeApplicationKeys(identities.get(0));
        application = ChildProcess.java(
                directory,
                "-jar",
                jar.toString(),
                "--zab.id=1",
                "--zab.peers=" + peers,
                "--zab.dynamic-membership=true",
                "--zab.data-dir=data",
                "--zab.propose-timeout=1m",
                "--zab.recipes.lease=1m",
                "--server.address=127.0.0.1",
                "--server.port=0",
                // The JDK's client can drop a response on a reused connection (JDK-8338569).
                "--server.tomcat.max-keep-alive-requests=1",
                "--spring.lifecycle.timeout-per-shutdown-phase=2m",
                "--spring.ssl.bundle.watch.file.quiet-period=500ms",
                "--management.endpoint.health.show-details=always",
                "--management.endpoint.zabbackup.directory=backups");
    }

    void writeApplicationKeys(TestIdentity identity) throws IOException {
        Files.writeString(directory.resolve("tls/node.key"), identity.key());
        Files.writeString(directory.resolve("tls/node.crt"), identity.certificate());
    }

    Coordination startNode(int id, TestIdentity identity) throws IOException {
        NettyTransport transport = NettyTransport.builder()
                .tls(Tls.pem(
                        Files.writeString(directory.resolve(id + ".crt"), identity.certificate()),
                        Files.writeString(directory.resolve(id + ".key"), identity.key()),
                        directory.resolve("tls/ca.crt")))
                .build();
        transports.add(transport);
        Coordination zab = Coordination.create(CoordinationOptions.defaults().lease(Duration.ofMinutes(1)));
        nodes.add(ZabNode.builder()
                .cluster("billing")
                .id(id)
                .peers(peers)
                .dynamicMembership()
                .dataDir(directory.resolve("node-" + id))
                .transport(transport)
                .proposeTimeout(Contexts.DEADLINE)
                .mount(zab.mount())
                .start());
        return zab;
    }

    /** Transfers leadership to the application, and returns an epoch that it has announced. */
    long letApplicationLead() throws Exception {
        long[] epoch = new long[1];
        Contexts.await("the application leads", () -> {
            for (ZabNode node : nodes) {
                try {
                    node.transferLeadership(PeerId.of(1)).get();
                } catch (ExecutionException _) {
                    // This node is not the leader, or the application is not up to date yet.
                }
                epoch[0] = node.status().epoch();
            }
            return application.output().contains("This node leads epoch " + epoch[0]);
        });
        return epoch[0];
    }

    HttpResponse<String> send(String method, String path) throws Exception {
        return application.send(method, path, "");
    }

    /** Returns the first measurement of a meter, as Actuator reports it. */
    double metric(String name) throws Exception {
        String body = send("GET", "/actuator/metrics/" + name).body();
        Matcher value = Pattern.compile("\"value\":([-\\d.E]+)").matcher(body);
        if (!value.find()) {
            throw new AssertionError("No value of " + name + " in: " + body);
        }
        return Double.parseDouble(value.group(1));
    }

    @Override
    public void close() {
        application.close();
        nodes.forEach(ZabNode::close);
        transports.forEach(NettyTransport::close);
    }
}
