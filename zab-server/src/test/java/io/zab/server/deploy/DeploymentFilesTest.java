package io.zab.server.deploy;

import static io.zab.server.deploy.Documents.at;
import static io.zab.server.deploy.Documents.list;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.recipes.Hold;
import io.zab.testkit.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Runs the deployment files as plain processes. Addresses become loopback ports, and mounts become directories. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(OS.WINDOWS)
class DeploymentFilesTest {
    private static final int SERVICE = 4;
    private static final String DOCKERFILE = read("Dockerfile");

    @TempDir
    Path directory;

    private Installation zab;
    private List<Integer> ports;

    /** Stands in for the user's image. It takes a lock when its input ends. */
    public static final class Service {
        private Service() {}

        public static void main(String[] args) throws Exception {
            try (Zab zab = Zab.fromEnvironment()) {
                System.in.readAllBytes();
                try (Hold hold = zab.lock("billing").acquireBlocking()) {
                    System.out.println("holds token " + hold.token());
                }
            }
        }
    }

    @BeforeEach
    void install() throws Exception {
        ports = FreePorts.ports(9);
        zab = new Installation(directory);
        List<String> createSecrets =
                List.of(Path.of("../deploy/create-secrets.sh").toAbsolutePath().toString());
        zab.start(Map.of(), createSecrets).expect(0);
        assertThat(zab.start(Map.of(), createSecrets).expect(1)).contains("exists");
    }

    @AfterEach
    void close() {
        zab.close();
    }

    @Test
    void composeServersCarryAStatelessService() throws Exception {
        assertThat(read("compose.yaml")).contains("ZAB_JOIN_ONLY: ${JOIN_ONLY:-true}");
        Object compose = new Yaml().load(read("compose.yaml").replace("${JOIN_ONLY:-true}", "false"));
        List<Map<String, String>> environments = new ArrayList<>();
        for (int id = 1; id <= SERVICE; id++) {
            Map<?, ?> service = (Map<?, ?>) at(compose, id == SERVICE ? "services/billing" : "services/zab-" + id);
            // Compose mounts these as single files, which keep their old content when an editor replaces them.
            assertThat(service.keySet()).noneMatch(key -> key.equals("secrets") || key.equals("configs"));
            for (Object volume : list(service, "volumes")) {
                if (volume instanceof String named) {
                    mount(id, named.replaceFirst(".*:", ""), "");
                } else {
                    bind(
                            id,
                            at(volume, "target").toString(),
                            at(volume, "source").toString());
                }
            }
            environments.add(localize(id, (Map<?, ?>) at(service, "environment")));
        }
        assertThat(environments.get(SERVICE - 1).get("JAVA_TOOL_OPTIONS"))
                .contains(find("ENV ZAB_JAVA_OPTS=(.*)", DOCKERFILE));
        List<String> check = list(compose, "services/zab-1/healthcheck/test").stream()
                .skip(1)
                .map(word -> addresses(1, word.toString()))
                .toList();

        zab.start(Map.of(), check).expect(1);
        String page = read("../docs/operate/install.md");
        List<Installation.Run> servers = runContainers(environments, "/health/ready", page);
        zab.start(Map.of(), check).expect(0);
        removeTokenUnderCompose(page);
        restoreUnderCompose(servers, environments, page);
    }

    private void removeTokenUnderCompose(String page) throws Exception {
        String members = addresses(1, find("(zab members .*)", page)).replace("operator.token", "monitor.token");
        zab.sh(0, members);

        zab.sh(0, "sed -i.old '/ read$/d' secrets/api/tokens");

        assertThat(zab.sh(0, "while " + members + " >/dev/null; do :; done")).contains("token");
    }

    private void restoreUnderCompose(List<Installation.Run> old, List<Map<String, String>> environments, String page)
            throws Exception {
        String listing = zab.sh(0, "until find 1" + find("find zab-1 (.*)", page) + " | grep .; do sleep 1; done");
        for (Installation.Run server : old) {
            server.process().destroyForcibly().waitFor();
        }
        String commands = page.replace(" /", " 1/").replace("FILE", find("(.*[.]backup)", listing));
        String zxid = find("up to (\\S+),", zab.sh(0, "zab " + find("zab-1 (check-backup .*)", commands)));
        String restore = "zab " + find("zab-1 (restore .*)", commands).replace("7:1234", zxid);
        assertThat(zab.start(environments.get(0), List.of(restore.split(" "))).expect(0))
                .contains("zab.cluster=main-2", "zab start");

        for (int id = 1; id <= 3; id++) {
            environments.get(id - 1).put("ZAB_JOIN_ONLY", "true");
            environments.get(id - 1).putAll(localize(id, new Yaml().load(find("(?s)```yaml\n(.*?)```", page))));
        }
        startServers(environments, "/health/ready");

        assertThat(zab.sh(0, addresses(1, find("(zab members --add .*)", page))))
                .contains("cluster main-2")
                .containsPattern("voters +1,2,3");
    }

    @Test
    void kubernetesServersCarryAStatelessService() throws Exception {
        Map<Object, Object> objects = new HashMap<>();
        new Yaml()
                .loadAll(read("kubernetes/servers.yaml") + "---\n" + read("kubernetes/service.yaml"))
                .forEach(each -> objects.put(at(each, "kind") + " " + at(each, "metadata/name"), each));
        String page = read("../docs/operate/kubernetes.md");
        String[] bootstrap =
                find("configmap zab-bootstrap --from-literal=(.*)", page).split("=", 2);
        objects.put("ConfigMap zab-bootstrap", Map.of("data", Map.of(bootstrap[0], bootstrap[1])));
        List<Map<String, String>> environments = new ArrayList<>();
        for (int id = 1; id <= SERVICE; id++) {
            Object pod =
                    at(objects.get(id == SERVICE ? "Deployment billing" : "StatefulSet zab"), "spec/template/spec");
            mountVolumes(id, pod, page);
            Map<Object, Object> variables = new HashMap<>();
            for (Object source : id == SERVICE ? List.of() : list(pod, "containers/0/envFrom")) {
                variables.putAll((Map<?, ?>) at(objects, "ConfigMap " + at(source, "configMapRef/name") + "/data"));
            }
            for (Object variable : list(pod, "containers/0/env")) {
                variables.put(
                        at(variable, "name"), variable.toString().contains("pod-index") ? id : at(variable, "value"));
            }
            environments.add(localize(id, variables));
        }
        Object server = at(objects, "StatefulSet zab/spec/template/spec/containers/0");

        runContainers(environments, at(server, "readinessProbe/httpGet/path").toString(), page);
        assertThat(status(1, at(server, "livenessProbe/httpGet/path").toString()))
                .isEqualTo(200);
        assertThat(status(1, at(server, "startupProbe/httpGet/path").toString()))
                .isEqualTo(200);
        restoreScheduledBackup(page);
    }

    /** Runs the restore pod's commands, with each mount replaced by the directory that stands for its claim. */
    private void restoreScheduledBackup(String page) throws Exception {
        Object pod = at(new Yaml().load(find("(?s)---(.*)", read("kubernetes/restore.yaml"))), "spec");
        Map<String, String> claims = Map.of("backups-zab-1", "1/backups", "restored-zab-1", "restored");
        Map<Object, String> volumes = new HashMap<>();
        for (Object volume : list(pod, "volumes")) {
            volumes.put(
                    at(volume, "name"),
                    claims.get(at(volume, "persistentVolumeClaim/claimName").toString()));
        }
        String commands = page.replace(" /", " unmounted/");
        for (Object mount : list(pod, "containers/0/volumeMounts")) {
            commands = commands.replace("unmounted" + at(mount, "mountPath"), volumes.get(at(mount, "name")));
        }
        String listing =
                zab.sh(0, "until " + find("zab-restore -- (find .*)", commands) + " | grep .; do sleep 1; done");
        commands = commands.replace("FILE", find("(.*[.]backup)", listing));
        String zxid = find("up to (\\S+),", zab.sh(0, find("zab-restore -- (zab check-backup .*)", commands)));

        zab.sh(0, find("zab-restore -- (zab restore .*)", commands).replace("7:1234", zxid));

        assertThat(directory.resolve("restored/zab/identity")).exists();
    }

    @Test
    void systemdUnitWaitsForTheMountsOfItsDataAndBackups() throws Exception {
        String unit = Files.readString(zab.home.resolve("share/systemd/zab.service"));
        String sample = Files.readString(zab.home.resolve("conf/zab.properties"));

        assertThat(unit.lines())
                .contains("RequiresMountsFor=" + find("zab.data-dir=(.*)", sample) + " "
                        + find("zab.backup.dir=(.*)", sample));
    }

    @Test
    void systemdUnitRunsTheSampleConfigurationWithAClientAndStopsCleanly() throws Exception {
        String unit = Files.readString(zab.home.resolve("share/systemd/zab.service"));
        String sample = Files.readString(zab.home.resolve("conf/zab.properties"));
        String page = read("../docs/operate/clients.md");
        String clientPort = find("(?s)```properties\n(zab.client.*?)```", page);
        assertThat(sample).contains(clientPort.replace("zab.client", "#zab.client"));
        zab.sh(0, find("(?s)```sh\n(.*?)```", page));
        List<Installation.Run> servers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            mount(id, "/etc/zab", "secrets/zab.key server.* client-tokens");
            String settings = (sample.replace("8081", "" + ports.get(2 + id)) + addresses(id, clientPort))
                    .replace("=/", "=" + id + "/");
            StringBuilder hosts = new StringBuilder();
            for (int peer = 1; peer <= 3; peer++) {
                settings = settings.replace(peer + ":7400", peer + ":" + ports.get(peer - 1));
                // Debian resolves a machine's own name to an address at which the others do not reach it.
                hosts.append((peer == id ? "127.0.1.1" : "127.0.0.1") + " zab-" + peer + "\n");
            }
            Files.writeString(directory.resolve(id + "/etc/hosts"), hosts);
            Files.writeString(directory.resolve(id + "/etc/zab/zab.properties"), settings + "zab.id=" + id);
            String command = find("ExecStart=/opt/zab/bin/(.*)", unit).replace(" /", " " + id + "/");
            servers.add(zab.start(
                    Map.of("ZAB_JAVA_OPTS", "-Djdk.net.hosts.file=" + id + "/etc/hosts"), List.of(command.split(" "))));
        }
        awaitReady(servers, "/health/ready");
        mount(SERVICE, "/etc/billing", "server.pem billing.token");
        Properties client = new Properties();
        client.load(new StringReader(find("(?s)```properties\n(zab.servers.*?)```", page)));
        Installation.Run service = startService(localize(SERVICE, client));
        service.process().getOutputStream().close();
        assertThat(service.expect(0)).contains("holds token");

        servers.get(0).process().destroy();

        servers.get(0).expect(Integer.parseInt(find("SuccessExitStatus=(.*)", unit)));
        zab.sh(0, "zab verify --data 1/var/lib/" + find("StateDirectory=(.*)", unit) + "/data");
    }

    @Test
    void twoInstancesAndAServerSurviveTheLossOfAnInstance() throws Exception {
        String page = read("../docs/operate/deployment.md");
        String settings = addresses(3, find("(?s)```properties\n(.*?)```", page).replace("host-", "zab-"))
                .replace("/etc/zab", "secrets");
        Files.writeString(directory.resolve("FILE"), settings + "zab.id=3\nzab.data-dir=3");
        zab.start(
                Map.of(), List.of(addresses(3, find("`(zab start .*?)`", page)).split(" ")));
        List<Installation.Run> instances = new ArrayList<>();
        for (String id : List.of("1", "2")) {
            Map<String, String> environment = new HashMap<>(Map.of("ZAB_ID", id, "ZAB_DATA_DIR", id));
            settings.lines().map(line -> line.split("=", 2)).forEach(pair -> environment.put(pair[0], pair[1]));
            instances.add(startService(environment));
        }
        RawClient.await(
                "two caught-up instances",
                () -> status(3, "/health/ready") == 200 && status(3, "/health/safe-to-restart") == 200);
        zab.sh(0, addresses(3, "zab config put rate 1 --server 8081 --timeout 60000"));

        instances.get(0).process().toHandle().destroyForcibly();
        instances.get(1).process().getOutputStream().close();

        assertThat(instances.get(1).expect(0)).contains("holds token");
    }

    private Installation.Run startService(Map<String, String> environment) throws IOException {
        Path scratch = Files.createDirectories(directory.resolve("scratch"));
        Path hosts = Files.writeString(
                directory.resolve("hosts"), "127.0.0.1 localhost zab-1 zab-2 zab-3 zab-clients.zab.svc\n");
        return zab.start(
                environment,
                List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-Djava.io.tmpdir=" + scratch,
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        zab.home + "/lib/zab-server.jar",
                        Service.class.getName()));
    }

    private List<Installation.Run> startServers(List<Map<String, String>> environments, String readiness)
            throws Exception {
        List<String> command =
                new Yaml().load(find("ENTRYPOINT (.*)]", DOCKERFILE) + "," + find("CMD \\[(.*)", DOCKERFILE));
        List<Installation.Run> servers = new ArrayList<>();
        for (Map<String, String> environment : environments.subList(0, 3)) {
            environment.put("ZAB_JAVA_OPTS", find("ENV ZAB_JAVA_OPTS=(.*)", DOCKERFILE));
            servers.add(zab.start(environment, command));
        }
        awaitReady(servers, readiness);
        return servers;
    }

    private List<Installation.Run> runContainers(List<Map<String, String>> environments, String readiness, String page)
            throws Exception {
        List<Installation.Run> servers = startServers(environments, readiness);
        String members = addresses(1, find("(zab members .*)", page));
        assertThat(zab.sh(0, members)).containsPattern("voters +1,2,3");
        assertThat(zab.sh(1, members.replaceFirst("--token-file \\S+", ""))).contains("token");

        servers.get(2).process().destroyForcibly();
        Installation.Run service = startService(environments.get(SERVICE - 1));
        service.process().getOutputStream().close();

        assertThat(service.expect(0)).contains("holds token");
        assertThat(directory.resolve("scratch")).isEmptyDirectory();
        return servers;
    }

    private void awaitReady(List<Installation.Run> servers, String path) {
        RawClient.await("three ready servers", () -> {
            servers.forEach(server ->
                    assertThat(server.process().isAlive()).as(server::output).isTrue());
            return status(1, path) == 200 && status(2, path) == 200 && status(3, path) == 200;
        });
    }

    private int status(int id, String path) {
        try (RawClient client = new RawClient(ports.get(2 + id))) {
            return client.ask("GET " + path).status();
        } catch (IOException _) {
            return 0;
        }
    }

    /** Mounts a pod's volumes, with the secrets that the page's commands create. */
    private void mountVolumes(int id, Object pod, String page) throws Exception {
        Map<Object, String> secrets = new HashMap<>();
        for (Object volume : list(pod, "volumes")) {
            if (((Map<?, ?>) volume).containsKey("secret")) {
                secrets.put(at(volume, "name"), find(at(volume, "secret/secretName") + " --from-file=(.*)", page));
            }
        }
        for (Object mount : list(pod, "containers/0/volumeMounts")) {
            mount(id, at(mount, "mountPath").toString(), secrets.getOrDefault(at(mount, "name"), ""));
        }
    }

    private void mount(int id, String path, String source) throws Exception {
        Files.createDirectories(directory.resolve(id + path));
        if (!source.isEmpty()) {
            zab.sh(0, "cp $(find " + source + " -type f) " + id + path);
        }
    }

    /** Mounts a directory of the host, which a container reads as another user of the same group. */
    private void bind(int id, String path, String source) throws Exception {
        Path host = directory.resolve(source);
        assertThat(host).isDirectory();
        assertThat(zab.sh(0, "find " + source + " -type d ! -perm -g+rx")).isEmpty();
        Files.createDirectories(directory.resolve(id + path).getParent());
        Files.createSymbolicLink(directory.resolve(id + path), host);
    }

    private Map<String, String> localize(int id, Map<?, ?> variables) {
        Map<String, String> local = new HashMap<>();
        variables.forEach((name, value) -> {
            String text = addresses(id, value.toString());
            if (text.startsWith("/")) {
                text = id + text;
                assertThat(directory.resolve(text).getParent())
                        .as("the mount of %s", name)
                        .isDirectory();
            }
            local.put(name.toString(), text);
        });
        return local;
    }

    private String addresses(int id, String text) {
        String local = text.replace("0.0.0.0", "127.0.0.1").replace("svc:7500", "svc:" + ports.get(6));
        for (int server = 1; server <= 3; server++) {
            String port = ":" + ports.get(5 + server);
            local = local.replace("zab-" + server + ":7500", "zab-" + server + port);
            local = server == id ? local.replace("127.0.0.1:7500", "127.0.0.1" + port) : local;
        }
        return Pattern.compile("zab-(\\d)(?:\\.zab-peers)?:7400|8081")
                .matcher(local)
                .replaceAll(match -> match.group(1) == null
                        ? "" + ports.get(2 + id)
                        : "127.0.0.1:" + ports.get(Integer.parseInt(match.group(1)) - 1));
    }

    private static String find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("Nothing matches " + pattern))
                .group(1);
    }

    private static String read(String file) {
        return contentOf(new File("../deploy", file));
    }
}
