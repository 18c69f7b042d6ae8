package io.zab.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Holds each fsync of a {@link PageFlusher} until the test ends it. SQLite does not see a failure, as on a system that reports it once. */
final class PausedSyncs implements Fsync {
    static final String WAL = Database.FILE + "-wal";
    static final String PAGES = Database.FILE;

    record Call(Path file, Thread thread, CompletableFuture<Boolean> succeeds) {
        void succeed() {
            succeeds.complete(true);
        }

        void fail() {
            succeeds.complete(false);
        }
    }

    private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    @Override
    public void force(Path file, AsynchronousFileChannel channel) throws IOException {
        if (Thread.currentThread().getName().equals("zab-sqlite-flush")) {
            Call call = new Call(file, Thread.currentThread(), resumed.copy());
            calls.add(call);
            if (!call.succeeds.orTimeout(2, TimeUnit.MINUTES).join()) {
                throw new IOException("Input/output error");
            }
        }
        REAL.force(file, channel);
    }

    Call next(String name) throws InterruptedException {
        Call call = calls.poll(30, TimeUnit.SECONDS);
        assertThat(call).as("a background fsync of " + name).isNotNull();
        assertThat(call.file).hasFileName(name);
        return call;
    }

    boolean hasNext() {
        return !calls.isEmpty();
    }

    void resumeAll() {
        resumed.complete(true);
    }
}
