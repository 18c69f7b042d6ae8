package io.zab.examples.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/**
 * The program of {@link RecordFormatUpgradeTest}: a node with a {@link Ledger} and without the recipes. It also runs on the last
 * release. Its arguments are its id, the peers and the test's folder. Any node but 1 is an observer.
 */
final class BuilderRecordNode {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private BuilderRecordNode() {}

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        int id = Integer.parseInt(arguments[0]);
        Path folder = Path.of(arguments[2]);
        Ledger ledger = new Ledger("node-" + id, folder.resolve(RecordNode.UPDATES));
        ZabNodeBuilder builder = ZabNode.builder()
                .id(id)
                .peers(arguments[1])
                .dynamicMembership()
                .dataDir(folder.resolve("data-" + id))
                .proposeTimeout(DEADLINE)
                .transport(NettyTransport.plaintext())
                .mount(ledger.books.mount());
        try (ZabNode node = (id == 1 ? builder : builder.observer()).start();
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                try {
                    answers.println(
                            switch (line.strip()) {
                                case "update" -> ledger.tryUpdate();
                                case "audit" -> ledger.audit();
                                case "pending" -> node.admin().pendingUpgrade();
                                case "failure" -> node.status().failure();
                                case "snapshot" ->
                                    node.admin()
                                            .takeSnapshot(DEADLINE)
                                            .thenApply(_ -> true)
                                            .join();
                                case "try-finish" ->
                                    node.admin()
                                            .finishUpgrade(Duration.ofSeconds(3))
                                            .thenApply(_ -> true)
                                            .join();
                                default -> throw new IllegalArgumentException("Unknown command: " + line);
                            });
                } catch (CompletionException e) {
                    answers.println(e.getCause());
                }
            }
        }
    }
}
