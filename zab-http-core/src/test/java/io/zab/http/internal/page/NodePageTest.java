package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.page.Recipes.Share;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class NodePageTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    private static TestCluster<Coordination> cluster;
    private static NodePage page;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(LONG));
            builder.mount(zab.mount()).proposeTimeout(LONG);
            return zab;
        });
        page = new NodePage(cluster.node(1), cluster.get(1));
    }

    @AfterAll
    static void close() {
        page.close();
        cluster.close();
    }

    @Test
    void reportNamesTheOwnersOfLocksAndMessages() throws Exception {
        cluster.get(2).lock("<i>lock").acquireBlocking();
        WorkQueue<String> queue = cluster.get(3).queue("mail", Codec.strings());
        for (int i = 0; i < 4; i++) {
            queue.offer("message").get();
        }
        queue.take(LONG, LONG).get();
        queue.take(LONG, LONG).get();
        Delivery<String> acknowledged = cluster.get(2)
                .queue("mail", Codec.strings())
                .take(LONG, LONG)
                .get()
                .orElseThrow();
        acknowledged.ack().get();
        cluster.get(1).workGroup("shards").put("a", 1).get();

        Recipes recipes =
                NodeReport.parse(body(request("GET", NodeReport.PATH))).recipes();

        assertThat(recipes.locks()).containsExactly(new Recipes.Lock("<i>lock", List.of(new Share(2, 1)), List.of()));
        assertThat(recipes.queues()).containsExactly(new Recipes.Queue("mail", 1, 0, 0, List.of(new Share(3, 2))));
        assertThat(recipes.groups())
                .containsExactly(new Recipes.Group("shards", List.of(), 1, List.of(new Recipes.Item("a", null))));
    }

    @Test
    void everyFileThatThePageLoadsIsServed() throws IOException {
        List<String> linked = matches("(?:href|src)=\"([^\"#]+)\"", "/");
        List<String> imported = matches("from '\\./([^']+)'", "/live/page.js");

        assertThat(linked)
                .contains("live/uplot.js")
                .allMatch(path -> request("GET", "/" + path).status() == 200);
        assertThat(imported)
                .isNotEmpty()
                .allMatch(name -> request("GET", "/live/" + name).status() == 200);
    }

    @Test
    void policyAllowsNeitherInlineCodeNorOtherHosts() {
        assertThat(request("GET", "/").headers().get("Content-Security-Policy"))
                .contains("default-src 'none'", "frame-ancestors 'none'")
                .doesNotContain("unsafe", "*", "http", "data:");
    }

    @Test
    void pageIsReadOnlyAndServesNoOtherResources() {
        assertThat(request("POST", "/").status()).isEqualTo(405);
        assertThat(request("POST", "/nodes/1/kill")).isNull();
        assertThat(request("GET", "/live/Step.class")).isNull();
    }

    private static List<String> matches(String pattern, String path) throws IOException {
        return Pattern.compile(pattern)
                .matcher(new String(body(request("GET", path)), StandardCharsets.UTF_8))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static Response request(String method, String path) {
        var reply = page.routes().handle(new Request(method, path, Map.of(), null, null, new byte[0]), Runnable::run);
        return reply == null ? null : reply.join();
    }

    private static byte[] body(Response reply) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        reply.body().writeTo(out);
        return out.toByteArray();
    }
}
