package io.zab.spring.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.spring.Contexts;
import io.zab.testkit.transport.FreePorts;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds samples/plain outside the checkout, and runs its image with the settings of its manifest, on loopback. */
@Tag("long")
class PlainSampleTest {
    private static final Pattern VARIABLE = Pattern.compile("\\{name: (ZAB_\\w+), value: \"?(.*?)\"?}");
    private static final Pattern PROBE = Pattern.compile("httpGet: \\{path: (\\S+), port: operator}");
    private static final String TOKEN = "operator-0123456789";

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    @Test
    void podsOfTheManifestPassTheirProbesAndShowTheJobOnlyToAToken() throws Exception {
        ConsumerProject project = ConsumerProject.withSample(directory, "plain");
        List<ChildProcess> pods = new ArrayList<>();
        try {
            String manifest = Files.readString(Path.of("../samples/plain/kubernetes.yaml"));
            Tls.createSharedKey(directory.resolve("zab.key"));
            Files.writeString(directory.resolve("tokens"), TOKEN + " read,write,admin");
            SampleImage image = SampleImage.build(
                    "plain",
                    project.target("plain").getParent(),
                    directory.resolve("image"),
                    dockerfile -> dockerfile.replaceFirst("1=127\\S+", Contexts.peers(3)));
            List<Integer> ports = FreePorts.ports(6);
            for (int id = 1; id <= 3; id++) {
                pods.add(image.start(variables(manifest, id, ports)));
            }

            List<String> probes = PROBE.matcher(manifest)
                    .results()
                    .map(probe -> probe.group(1))
                    .toList();
            assertThat(probes).hasSize(3);
            for (int port : ports.subList(3, 6)) {
                for (String probe : probes) {
                    Contexts.await(probe + " at port " + port, () -> passes(port, probe));
                }
            }
            int port = ports.get(3);
            Contexts.await(
                    "the console lists the job",
                    () -> send(get(port, "/console/jobs").header("Authorization", "Bearer " + TOKEN))
                            .body()
                            .contains("order-report"));
            assertThat(send(get(port, "/console/jobs")).statusCode()).isEqualTo(401);
            SampleImage.assertArchived(pods.getFirst(), Zab.class, Tls.class);
        } finally {
            for (ChildProcess pod : pods) {
                pod.close();
            }
            project.unlinkRepository();
        }
    }

    private static Map<String, String> variables(String manifest, int id, List<Integer> ports) {
        String local = manifest.replace("0.0.0.0:8081", "127.0.0.1:" + ports.get(2 + id))
                .replace("0.0.0.0", "127.0.0.1")
                .replace("/keys/", "../")
                .replace("/data/", "../" + id + "/");
        for (int peer = 1; peer <= 3; peer++) {
            local = local.replace("reports-" + peer + ".reports-peers:7400", "127.0.0.1:" + ports.get(peer - 1));
        }
        Map<String, String> variables = new HashMap<>(Map.of("ZAB_ID", String.valueOf(id)));
        VARIABLE.matcher(local).results().forEach(each -> variables.put(each.group(1), each.group(2)));
        return variables;
    }

    private boolean passes(int port, String probe) throws InterruptedException {
        try {
            return send(get(port, probe)).statusCode() == 200;
        } catch (IOException _) {
            return false;
        }
    }

    private static HttpRequest.Builder get(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Contexts.DEADLINE);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
