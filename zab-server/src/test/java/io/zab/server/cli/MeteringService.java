package io.zab.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Replicated;
import io.zab.embedded.Zab;
import io.zab.server.client.NodeClient;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A service with records and an operator's port. It is standalone unless the settings have peers. */
public final class MeteringService implements AutoCloseable {
    public static final String OWNER = "owner-0123456789abcdef";
    static final String OPERATOR = "operator-0123456789abcdef";
    static final String READER = "reader-0123456789abcdef";
    static final String WRITER = "writer-0123456789abcdef";
    static final Tenant ACME = new Tenant("Acme", 500, new BigDecimal("10.50"), Plan.PAID, Optional.empty());
    static final String ACME_JSON =
            "{\"name\":\"Acme\",\"quota\":500,\"price\":\"10.50\",\"plan\":\"PAID\",\"phone\":null}";

    enum Plan {
        FREE,
        PAID
    }

    record Tenant(String name, long quota, BigDecimal price, Plan plan, Optional<String> phone) {
        Tenant {
            if (quota < 0) {
                throw new IllegalArgumentException("a quota is not negative");
            }
        }
    }

    record Use(String tenant, Instant at) {}

    record Mail(String address) {
        Mail {
            address = address.toLowerCase(Locale.ROOT);
        }
    }

    record Metering(
            Map<String, Tenant> tenants,
            NavigableMap<Use, Long> ledger,
            Set<String> blocked,
            Map<Mail, String> byMail,
            NavigableMap<BigDecimal, String> tiers) {}

    final Replicated<Metering> metering = Replicated.of(1, "metering", Metering.class);
    final Zab zab;

    private final int port = FreePorts.ports(1).getFirst();
    private final Path ownerFile;

    public MeteringService(Path directory) throws IOException {
        this(directory, Map.of(), null);
    }

    public MeteringService(Path directory, Map<String, ?> own) throws IOException {
        this(directory, own, null);
    }

    /** @param others the records that replace {@link #metering}, unless it is null */
    MeteringService(Path directory, Map<String, ?> own, List<Replicated<?>> others) throws IOException {
        Files.createDirectories(directory);
        ownerFile = Files.writeString(directory.resolve("owner.token"), OWNER);
        Path tokens = Files.write(
                directory.resolve("tokens"),
                List.of(
                        OWNER + " admin,record=*:read,record=*:write",
                        OPERATOR + " read,write,admin",
                        READER + " record=metering:read",
                        WRITER + " record=metering:write"));
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "zab.data-dir",
                directory.resolve("data"),
                "zab.standalone",
                !own.containsKey("zab.peers"),
                "zab.http.address",
                port,
                "zab.shutdown-hook",
                "off"));
        if (!own.containsKey("zab.http.allow-anonymous")) {
            settings.put("zab.http.tokens", tokens);
        }
        settings.putAll(own);
        zab = Zab.start(
                settings,
                node -> (others == null ? List.of(metering) : others).forEach(record -> node.mount(record.mount())));
    }

    /** Waits until the continuous backups have all writes. */
    public void awaitCopied() {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!zab.backupOverdue().isZero() || !zab.backupLag().isZero()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("The backups lag by " + zab.backupLag());
            }
            LockSupport.parkNanos(10_000_000);
        }
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + port);
    }

    /** Single quotes in the body stand for double ones. */
    NodeClient.Answer send(String token, String request, String body) throws IOException, InterruptedException {
        String[] parts = request.split(" ", 2);
        String timeout = request.contains("timeout=") ? "" : (request.contains("?") ? "&" : "?") + "timeout=50000";
        return new NodeClient(token, null)
                .send(
                        url(),
                        parts[0],
                        parts[1] + timeout,
                        body.replace('\'', '"').getBytes(UTF_8),
                        Duration.ofMinutes(1));
    }

    /** Runs a command with the owner's token, and checks its exit status. */
    CommandRun run(int status, Object... command) throws Exception {
        return CommandRun.expect(
                status,
                Stream.concat(
                                Stream.of(command),
                                Stream.of("--server", port, "--token-file", ownerFile, "--timeout", 50_000))
                        .toArray());
    }

    @Override
    public void close() {
        zab.close();
    }
}
