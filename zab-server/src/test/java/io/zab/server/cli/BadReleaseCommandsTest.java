package io.zab.server.cli;

import static io.zab.server.cli.CommandRun.expect;
import static io.zab.server.cli.DocumentedServers.assertPageShows;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.Zxid;
import io.zab.http.internal.json.JsonReader;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code record} and {@code salvage --up-to}, on the directory of an application. */
@Timeout(180)
@Tag("integration")
class BadReleaseCommandsTest {
    private static final String PAGE = "operate/bad-release.md";
    private static final String DATA = "/var/lib/zab/data";

    private volatile Zxid lastSeen;

    private final class Sum implements TypedStateMachine<String, Long> {
        private long total;

        @Override
        public Long apply(String number, Transaction transaction) {
            lastSeen = transaction.zxid();
            total += Long.parseLong(number);
            return total;
        }

        @Override
        public Snapshot snapshot() {
            long view = total;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readLong();
        }
    }

    private record App(Mount<String, Long, Sum> sum, Coordination recipes) {}

    @Test
    void recoversAnApplicationWithoutItsCode(@TempDir Path root) throws Exception {
        try (TestCluster<App> cluster = TestCluster.start(2, (id, builder) -> {
            App app = new App(Mount.of(7, "sum", 1, Codec.strings(), new Sum()), Coordination.create());
            builder.storage(Storage.directory(root.resolve("node-" + id)))
                    .mount(app.sum())
                    .mount(app.recipes().mount());
            return app;
        })) {
            int leader = cluster.awaitLeader();
            App app = cluster.get(leader);
            app.sum().propose("5").join();
            long token = app.recipes().lock("held").acquireBlocking().token();
            cluster.awaitConverged();
            assertThat(app.sum().propose("six\033")).failsWithin(Duration.ofSeconds(60));
            cluster.ids().forEach(cluster::kill);
            Zxid bad = lastSeen;
            Zxid good = new Zxid(bad.value() - 1);
            Path data = root.resolve("node-" + leader);
            Path file = root.resolve("backup");

            String shown = expect(0, "record", bad, "--data", data).out();
            assertThat(shown).contains("zxid: " + bad, "mount: 7", "proposer: " + leader, "six\\x1b");
            assertPageShows(PAGE, "--data " + DATA, shown.replace("proposer: " + leader, "proposer: 2"));
            assertThat(expect(0, "record", bad, "--data", data, "--json", "--out", root.resolve("payload"))
                            .out())
                    .contains("\"mount\"");
            assertThat(root.resolve("payload")).hasBinaryContent(Codec.strings().encode("six\033"));
            expect(2, "record", bad, "--data", data, "--out", data.resolve("payload"));
            assertThat(expect(0, "record", "--data", data, "--json").out().lines())
                    .map(JsonReader::parseObject)
                    .contains(JsonReader.parseObject(
                            expect(0, "record", bad, "--data", data, "--json").out()));
            expect(2, "record", "seven", "--data", data);
            assertThat(expect(1, "salvage", "--data", data, "--out", file).err())
                    .contains("--up-to")
                    .doesNotContain("gives up");
            String loss = expect(4, "salvage", "--data", data, "--out", file, "--up-to", good)
                    .err();
            assertThat(loss).contains("is lost", "--accept-loss-after " + good);
            assertPageShows(PAGE, "--out good.backup", loss.replace(data.toString(), DATA));
            assertThat(file).doesNotExist();
            String written = expect(
                            0, "salvage", "--data", data, "--out", file, "--up-to", good, "--accept-loss-after", good)
                    .out();
            assertPageShows(
                    PAGE, "good.backup --accept-loss-after 7:1233", written.replace(file.toString(), "good.backup"));

            cluster.restore(file);

            assertThat(cluster.get(2).sum().propose("1").join()).isEqualTo(6);
            assertThat(cluster.get(2).recipes().lock("held").acquireBlocking().token())
                    .isGreaterThan(token);
            cluster.assertReplicasAgree();
            cluster.assertStateSurvivesRestore();
        }
    }
}
