package io.zab.examples.tools.simulate;

import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Shrinker;
import io.zab.testkit.internal.run.Shrunk;
import io.zab.testkit.internal.run.Worlds;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Writes a report file for each failed run as soon as it is found, so that stopping the program loses nothing. A
 * background thread then shrinks the run and puts the shrunk version at the top of the file.
 */
final class Failures {
    /** Only this many failures are shrunk; later ones usually repeat the same bug. */
    private static final int REDUCED_MAX = 20;

    private static final int LINES = 200;

    private final Worlds worlds;
    private final Path folder;
    private final Duration shrinkFor;
    private final PrintStream instead;
    private final List<Kept> kept = new ArrayList<>();
    private final ExecutorService reducer = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "simulation-reducer");
        thread.setDaemon(true);
        return thread;
    });

    /**
     * A failure and its report file.
     *
     * @param broken the description of the violated invariant
     */
    record Kept(long seed, String broken, String replay, Path file) {}

    /**
     * Creates an empty collection.
     *
     * @param instead receives any report that cannot be written to the folder, since it may have taken hours to find
     */
    Failures(Worlds worlds, Path folder, Duration shrinkFor, PrintStream instead) {
        this.instead = instead;
        this.worlds = worlds;
        this.folder = folder;
        this.shrinkFor = shrinkFor;
    }

    /** Writes the report of a failure and schedules its shrinking. */
    synchronized void add(Failure failure) {
        Path file = folder.resolve("seed-" + failure.plan().seed() + ".txt");
        String whole = failure.story(worlds, LINES) + failure.message() + " at event " + failure.events()
                + "\nreplay with: " + replay(failure.exactly()) + "\n";
        write(file, whole);
        kept.add(new Kept(failure.plan().seed(), failure.message(), replay(failure.exactly()), file));
        int index = kept.size() - 1;
        if (index < REDUCED_MAX) {
            reducer.execute(() -> reduce(index, failure, file, whole));
        }
    }

    private void reduce(int index, Failure failure, Path file, String whole) {
        Shrunk shrunk = Shrinker.shrink(worlds, failure, shrinkFor);
        write(file, shrunk.told(worlds, this::replay) + "\n\n---- original run ----\n\n" + whole);
        synchronized (this) {
            kept.set(
                    index,
                    new Kept(
                            failure.plan().seed(),
                            failure.message(),
                            replay(shrunk.to().exactly()),
                            file));
        }
    }

    /** Waits for shrinking to finish and returns all failures. */
    List<Kept> await() throws InterruptedException {
        reducer.shutdown();
        while (!reducer.awaitTermination(1, TimeUnit.MINUTES)) {
            // Each shrink has its own time limit.
        }
        synchronized (this) {
            return List.copyOf(kept);
        }
    }

    private String replay(Plan plan) {
        return "java -jar zab-examples.jar simulate --replay \"" + plan.words().replace("--", "") + "\""
                + (worlds == Worlds.MEMBERSHIP ? " --membership" : "");
    }

    private void write(Path file, String text) {
        try {
            Files.createDirectories(folder);
            Files.writeString(file, text);
        } catch (IOException e) {
            instead.println("Cannot write " + file + " (" + e + "); use another --dir. The report follows:\n" + text);
        }
    }
}
