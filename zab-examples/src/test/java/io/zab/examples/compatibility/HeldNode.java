package io.zab.examples.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Codec;
import io.zab.NodeStatus;
import io.zab.VoterChange;
import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.recipes.queue.OfferOptions;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * The program of {@link HeldClusterUpgradeTest}, whose rounds need only the locks and keys of version 1. It takes its settings
 * as {@code key=value}, and answers each line of its input with one line. It also runs on the last release.
 */
final class HeldNode {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private HeldNode() {}

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Properties settings = new Properties();
        Stream.of(arguments).map(each -> each.split("=", 2)).forEach(pair -> settings.setProperty(pair[0], pair[1]));
        try (Zab zab = Zab.start(settings);
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", 2);
                try {
                    answers.println(answer(zab, words[0], words[1]));
                } catch (CompletionException e) {
                    System.err.println(line + " failed: " + e);
                    answers.println(false);
                }
            }
        }
    }

    private static Object answer(Zab zab, String command, String argument) {
        return switch (command) {
            case "leader" -> {
                NodeStatus status = zab.node().status();
                yield status.ready() && status.voter() && status.leader() != null ? status.leader() : 0;
            }
            case "round" -> round(zab, argument);
            case "lock" -> zab.lock(argument).tryAcquire(Duration.ZERO).join().isPresent();
            case "keyed-offer" ->
                done(zab.queue("keyed", Codec.strings())
                        .offer(argument, OfferOptions.defaults().key(argument)));
            case "add" -> done(zab.node().admin().change(VoterChange.create().add(Integer.parseInt(argument)), WAIT));
            case "remove" ->
                done(zab.node().admin().change(VoterChange.create().remove(Integer.parseInt(argument)), WAIT));
            case "backup" -> done(zab.node().admin().backup(Path.of(argument), WAIT));
            case "held" -> zab.node().admin().isUpgradeHeld();
            case "finish" -> done(zab.node().admin().finishUpgrade(WAIT));
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        };
    }

    /** Writes and reads a key of its own, under a lock. */
    private static boolean round(Zab zab, String name) {
        // A hold leaves an HTTP client's marker behind, which delays the next hold only from version 8.
        try (Hold lent = zab.lock(name).acquire().join()) {
            zab.config()
                    .txn()
                    .ifHeld(lent)
                    .put(".locks/" + name, "500".getBytes(UTF_8))
                    .commit()
                    .join();
        }
        try (Hold hold = zab.lock(name).acquire().join()) {
            zab.config().put(name, name.getBytes(UTF_8)).join();
            return zab.config().get(name).join().isPresent() && hold.isValid();
        }
    }

    private static boolean done(CompletableFuture<?> call) {
        return call.thenApply(_ -> true).join();
    }
}
