package io.zab.examples.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.NodeStatus;
import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * The program of {@link RecordUpgradeTest}. It also runs on the last release. A node updates a {@link Ledger}, and an observer or
 * a client runs a {@link Contender}.
 *
 * <p>Its arguments are its name, the folder of the shared files, and its settings as {@code key=value}. It answers each line
 * of its input with one line.
 */
final class RecordNode {
    static final String UPDATES = "updates";
    static final String TURNS = "turns";

    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final Path folder;
    private final boolean client;
    private final boolean voter;
    private final Ledger ledger;
    private final Zab zab;
    private final Contender contender;
    private Hold kept;

    private RecordNode(String name, Path folder, Properties settings) {
        this.folder = folder;
        client = settings.containsKey("zab.servers");
        voter = settings.containsKey("zab.data-dir");
        ledger = new Ledger(name, folder.resolve(UPDATES));
        zab = client ? Zab.start(settings) : Zab.start(settings, node -> node.mount(ledger.books.mount()));
        contender = new Contender(zab, name);
    }

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Properties settings = new Properties();
        Stream.of(arguments)
                .skip(2)
                .map(each -> each.split("=", 2))
                .forEach(pair -> settings.setProperty(pair[0], pair[1]));
        RecordNode program = new RecordNode(arguments[0], Path.of(arguments[1]), settings);
        try (Zab _ = program.zab;
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", 2);
                try {
                    answers.println(program.answer(words[0], words[1]));
                } catch (CompletionException e) {
                    System.err.println(line + " failed: " + e);
                    answers.println(EmbeddedNode.RETRY);
                }
            }
        }
    }

    private Object answer(String command, String argument) throws IOException {
        return switch (command) {
            case "leader" -> {
                NodeStatus status = zab.node().status();
                yield status.ready() && status.voter() && status.leader() != null ? status.leader() : 0;
            }
            case "start-load" -> (client || ledger.start()) && (voter || contender.start(folder.resolve(TURNS)));
            case "stop-load" -> (client || ledger.stop()) && (voter || contender.stop());
            case "update" -> ledger.tryUpdate();
            case "audit" -> ledger.audit();
            case "keep" -> {
                kept = zab.lock(argument).acquire().join();
                yield kept.isValid();
            }
            case "kept" -> kept.isValid();
            case "free" -> zab.lock(argument).tryAcquire(Duration.ZERO).join().isPresent();
            case "backup" ->
                zab.node()
                        .admin()
                        .backup(Path.of(argument), DEADLINE)
                        .thenApply(_ -> true)
                        .join();
            case "pending" -> zab.node().admin().pendingUpgrade();
            case "finish" ->
                zab.node().admin().finishUpgrade(DEADLINE).thenApply(_ -> true).join();
            case "finished" ->
                zab.coordination().mount().activeVersion()
                        == zab.coordination().mount().version();
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        };
    }
}
