package io.zab.server.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.server.ChildJvm;
import io.zab.server.client.NodeClient;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Predicate;

/** Three processes of {@code zab start} with scheduled backups and a client port. Closing the installation ends them. */
final class Servers {
    static final List<Integer> IDS = List.of(1, 2, 3);

    private final List<Integer> ports = FreePorts.ports(9);
    private final Map<Integer, Installation.Run> runs = new HashMap<>();
    private final Map<Integer, Map<String, String>> variables = new HashMap<>();
    private final Installation zab;
    private final NodeClient client = new NodeClient();
    private final Path directory;

    Servers(Installation zab, Path directory) throws IOException {
        this(zab, directory, Map.of(), List.of("shop"));
    }

    /** @param tenants the namespaces, each of which gets a token */
    Servers(Installation zab, Path directory, Map<String, String> more, List<String> tenants) throws IOException {
        this.zab = zab;
        this.directory = directory;
        for (String tenant : tenants) {
            Files.writeString(directory.resolve(tenant + ".token"), tokenOf(tenant));
        }
        Files.write(
                directory.resolve("tokens"),
                tenants.stream()
                        .map(each -> tokenOf(each) + " client ns=" + each)
                        .toList());
        for (int id : IDS) {
            Map<String, String> settings = new HashMap<>(more);
            settings.put("ZAB_ID", "" + id);
            settings.put("ZAB_PEERS", "1=" + address(0) + ",2=" + address(1) + ",3=" + address(2));
            settings.put("ZAB_TLS_ENABLED", "false");
            // A starved machine must not cause an election.
            settings.put("ZAB_TIMEOUTS_FOLLOWER", "10s");
            settings.put("ZAB_TIMEOUTS_LEADER", "9s");
            settings.put("ZAB_DATA_DIR", id + "/data");
            settings.put("ZAB_BACKUP_DIR", id + "/backups");
            settings.put("ZAB_BACKUP_CONTINUOUS", "true");
            settings.put("ZAB_HTTP_ADDRESS", address(2 + id));
            settings.put("ZAB_CLIENT_ADDRESS", address(5 + id));
            settings.put("ZAB_CLIENT_PLAINTEXT", "true");
            settings.put("ZAB_CLIENT_TOKENS", "tokens");
            variables.put(id, settings);
            restart(id);
        }
        IDS.forEach(id -> await(url(id), "/health/ready", _ -> true));
    }

    static String tokenOf(String tenant) {
        return tenant + "0123456789abcdef".repeat(4);
    }

    void kill(int id) {
        runs.remove(id).process().destroyForcibly().onExit().join();
    }

    void restart(int id) throws IOException {
        runs.put(id, zab.start(variables.get(id), List.of("zab", "start")));
    }

    int clientPort(int id) {
        return ports.get(5 + id);
    }

    /** Connects a service in the namespace {@code shop}. */
    Zab connect() {
        return connect(address(6));
    }

    Zab connect(String servers) {
        return connect(servers, "shop");
    }

    Zab connectAs(String tenant) {
        return connect(address(6), tenant);
    }

    private Zab connect(String servers, String tenant) {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "zab.servers",
                servers,
                "zab.tls.enabled",
                "false",
                "zab.token-file",
                directory.resolve(tenant + ".token").toString(),
                "zab.recipes.lease",
                "60s",
                "zab.namespace",
                tenant,
                "zab.startup-timeout",
                "60s"));
        return Zab.start(settings);
    }

    URI url(int id) {
        return URI.create("http://" + address(2 + id));
    }

    NodeClient.Answer send(URI server, String method, String path, String body)
            throws IOException, InterruptedException {
        return client.send(server, method, path, body.getBytes(UTF_8), ChildJvm.DEADLINE);
    }

    /** Repeats a GET until it succeeds with a body that meets the condition, and returns that body. */
    String await(URI server, String path, Predicate<String> condition) {
        String[] body = {""};
        try {
            RawClient.await(path, () -> {
                runs.values()
                        .forEach(run -> assertThat(run.process().isAlive())
                                .as(run::output)
                                .isTrue());
                try {
                    NodeClient.Answer answer = send(server, "GET", path, "");
                    body[0] = answer.text();
                    return answer.status() == 200 && condition.test(body[0]);
                } catch (IOException _) {
                    return false;
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            });
        } catch (AssertionError e) {
            throw new AssertionError("The last answer to GET " + path + " was:\n" + body[0], e);
        }
        return body[0];
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }
}
