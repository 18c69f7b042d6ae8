package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.http.internal.http.RawClient;
import io.zab.recipes.Coordination;
import io.zab.server.ChildJvm;
import io.zab.server.client.NodeClient;
import io.zab.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes embed a state machine, which is random in one of them. The commands reach them through an observer. */
@Tag("long")
@Timeout(300)
class RepairCommandTest {
    private final Map<Integer, ChildJvm> apps = new TreeMap<>();

    @TempDir
    Path directory;

    /** Deposits the amount on each line of its input, and prints the balance. */
    public static final class Account implements TypedStateMachine<Long, Long> {
        private boolean random;
        private long balance;

        @Override
        public Long apply(Long amount, Transaction transaction) {
            balance += random && amount > 0 ? ThreadLocalRandom.current().nextLong(1000, 1_000_000) : amount;
            return balance;
        }

        @Override
        public Snapshot snapshot() {
            long view = balance;
            return out -> {
                out.writeLong(view);
                out.write(new byte[3 << 20]);
            };
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.of(1, snapshot());
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            balance = in.readLong();
            in.skipNBytes(3 << 20);
        }

        public static void main(String[] args) throws Exception {
            PrintStream answers = System.out;
            System.setOut(System.err);
            Account account = new Account();
            account.random = args[0].equals("3");
            var mount = Mount.of(1, "account", 1, Codec.longs(), account);
            Coordination recipes = Coordination.create();
            try (NettyTransport transport = NettyTransport.plaintext();
                    ZabNode node = ZabNode.builder()
                            .cluster("bank")
                            .id(Integer.parseInt(args[0]))
                            .peers(args[1])
                            .dataDir(Path.of(args[2]))
                            .transport(transport)
                            .dynamicMembership()
                            .snapshotEvery(20, 1 << 20)
                            .mount(mount)
                            .mount(recipes.mount())
                            .start()) {
                node.awaitMountsActive(Duration.ofMinutes(2));
                recipes.queue("mails", Codec.strings()).consume(1, _ -> {});
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .lines()
                        .forEach(line -> answers.println(mount.propose(Long.parseLong(line), Duration.ofMinutes(1))
                                .handle((total, failure) -> String.valueOf(failure == null ? total : failure))
                                .join()));
            }
        }
    }

    @AfterEach
    void killApps() throws InterruptedException {
        for (ChildJvm app : apps.values()) {
            app.kill();
            app.awaitExit();
        }
    }

    @Test
    void randomApplyIsFoundAndRepaired() throws Exception {
        try (LocalShell shell = new LocalShell(directory)) {
            for (int id = 1; id <= 3; id++) {
                restart(shell, id);
            }
            for (int i = 0; i < 25; i++) {
                deposit(1, 4);
            }
            RawClient.await("node 3 finds the difference", () -> Files.exists(directory.resolve("3/diverged")));
            shell.node("--observer --name bank --peers 1=127.0.0.1:7401,2=127.0.0.1:7402,3=127.0.0.1:7403 --http 8081");
            shell.run(0, "config put ready yes --timeout 60000 --server 8081");
            String difference = "differs between nodes [1, 2] and [3]";
            assertThat(shell.run(1, "compare --server 8081").out())
                    .contains("account", difference)
                    .doesNotContain("recipes");
            assertThat(shell.run(0, "status --server 8081").out()).contains(difference);
            assertThat(get(shell, "/live/state")).contains("Replicas differ", difference);
            assertThat(get(shell, "/metrics")).containsPattern("zab_replicas_differences.* 1");

            apps.get(3).stop();
            assertThat(shell.run(4, "salvage --data 3 --out wrong.backup").err())
                    .contains("differed");
            restart(shell, 3);
            assertThat(deposit(3, 0)).contains("NotAppliedException", "differs");
            RawClient.await(
                    "node 3 compares after its restart",
                    () -> apps.get(3).logTail().contains("replicas differ"));
            assertThat(shell.run(2, "repair --node 3 --from=3 --server 8081").err())
                    .contains("itself");
            assertThat(shell.run(0, "repair --node 3 --from=1 --server 8081").out())
                    .doesNotContain("differs");
            assertThat(deposit(3, 0)).isEqualTo("100");
            assertThat(directory.resolve("3/replaced").toFile().listFiles())
                    .singleElement()
                    .satisfies(kept -> Backups.verify(kept.toPath()));

            restart(shell, 3);
            assertThat(deposit(3, 0)).isEqualTo("100");
            assertThat(shell.run(0, "compare --server 8081").out()).contains("nodes [1, 2, 3, ");
        }
    }

    private static String get(LocalShell shell, String path) {
        try {
            return new NodeClient()
                    .get(URI.create("http://127.0.0.1:" + shell.port(8081)), path, ChildJvm.DEADLINE)
                    .text();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void restart(LocalShell shell, int id) throws Exception {
        if (apps.containsKey(id)) {
            apps.get(id).kill();
            apps.get(id).awaitExit();
        }
        String peers = "1=127.0.0.1:%d,2=127.0.0.1:%d,3=127.0.0.1:%d"
                .formatted(shell.port(7401), shell.port(7402), shell.port(7403));
        apps.put(
                id,
                new ChildJvm(
                        System.getProperty("java.class.path"),
                        Account.class.getName(),
                        List.of("" + id, peers, directory.resolve("" + id).toString()),
                        Files.createTempFile(directory, "node-" + id, ".log"),
                        true));
    }

    private String deposit(int id, long amount) throws IOException {
        Process app = apps.get(id).process();
        app.outputWriter().append(amount + "\n").flush();
        return Objects.requireNonNull(app.inputReader().readLine(), apps.get(id)::logTail);
    }
}
