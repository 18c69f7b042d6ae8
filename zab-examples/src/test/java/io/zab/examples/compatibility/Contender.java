package io.zab.examples.compatibility;

import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The load of an {@link EmbeddedNode}: it takes turns on one lock with the other services, and writes under each hold. It
 * appends {@code TOKEN NAME begin} and {@code TOKEN NAME end} to a shared file, which shows any overlap.
 */
final class Contender {
    private final Zab zab;
    private final String name;
    private volatile boolean running;
    private CompletableFuture<Void> turns;

    Contender(Zab zab, String name) {
        this.zab = zab;
        this.name = name;
    }

    boolean start(Path file) {
        running = true;
        turns = CompletableFuture.runAsync(() -> contend(file), Thread::startVirtualThread);
        return true;
    }

    boolean stop() {
        running = false;
        turns.join();
        return true;
    }

    private void contend(Path file) {
        while (running) {
            try (Hold hold = zab.lock("contended").acquire().join()) {
                append(file, hold, "begin");
                try {
                    zab.config()
                            .txn()
                            .ifHeld(hold)
                            .put("contended", new byte[1024])
                            .commit()
                            .join();
                } finally {
                    append(file, hold, hold.isValid() ? "end" : "lost");
                }
            } catch (CompletionException e) {
                // An election may leave a write's outcome unknown.
                System.err.println("A turn failed: " + e);
            }
        }
    }

    private void append(Path file, Hold hold, String event) {
        try {
            Files.writeString(file, hold.token() + " " + name + " " + event + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
