package io.zab.http.internal.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Coordination;
import io.zab.recipes.config.Txn;
import io.zab.server.ChildJvm;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients read a long list at once from a server with a small heap, which exits if it runs out of memory. */
@Tag("long")
@Timeout(300)
class ManyReadersTest {
    private static final int READERS = 200;

    @ParameterizedTest
    @ValueSource(strings = {"/config/watch?prefix=", "/console/settings?max=50", "/work/group?", "/holds/permits?"})
    void serverAnswersSomeReadersAndSurvivesAll(String path, @TempDir Path directory) throws Exception {
        ChildJvm server = new ChildJvm(
                List.of("-Xmx80m", "-XX:+ExitOnOutOfMemoryError"),
                System.getProperty("java.class.path"),
                ManyReadersTest.class.getName(),
                List.of(path),
                directory.resolve("log"),
                true);
        try {
            String url = server.process().inputReader(StandardCharsets.UTF_8).readLine();
            assertThat(url).as(server::logTail).startsWith("http");
            URI list = URI.create(url).resolve(path + "&timeout=3000");

            assertThat(statuses(list, READERS))
                    .as(server::logTail)
                    .contains(200)
                    .isSubsetOf(200, 503, 504);
            server.stop();
        } finally {
            server.kill();
        }
    }

    private static List<Integer> statuses(URI uri, int readers) {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        return IntStream.range(0, readers)
                .mapToObj(
                        _ -> http.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                                .handle((response, failure) -> failure == null ? response.statusCode() : 0))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    public static void main(String[] args) throws IOException {
        try (ServedCluster cluster = new ServedCluster(1)) {
            Coordination zab = cluster.nodes().get(1).zab();
            if (args[0].startsWith("/work")) {
                repeat(10_000, i -> zab.workGroup("group").put("item".repeat(25) + i, 1));
            } else if (args[0].startsWith("/holds")) {
                repeat(15_000, _ -> zab.semaphore("permits", 15_000).acquire(1));
            } else {
                repeat(300, i -> {
                    Txn txn = zab.config().txn();
                    IntStream.range(0, 100).forEach(key -> txn.put(i + "/" + key, new byte[1]));
                    return txn.commit();
                });
            }
            System.out.println(cluster.url(1));
            System.in.readAllBytes();
        }
    }

    private static void repeat(int times, IntFunction<CompletableFuture<?>> write) {
        for (int done = 0; done < times; done += 100) {
            IntStream.range(done, done + 100).mapToObj(write).toList().forEach(CompletableFuture::join);
        }
    }
}
