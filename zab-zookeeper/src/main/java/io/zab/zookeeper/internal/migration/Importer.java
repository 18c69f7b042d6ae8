package io.zab.zookeeper.internal.migration;

import static io.zab.zookeeper.internal.connection.ServerLog.LOG;

import io.zab.MountHost;
import io.zab.StartException;
import io.zab.ZabException;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.CommandFormat;
import io.zab.zookeeper.internal.state.Imports;
import io.zab.zookeeper.internal.state.State;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Proposes the blocks of an exported tree. It continues an import that a restart or another node has begun. */
public final class Importer {
    private static final Duration STEP_DEADLINE = Duration.ofSeconds(30);
    private static final long RETRY_MILLIS = 200;

    private final TreeFile file;
    private final MountHost host;
    private final Supplier<State> state;
    private final String threadName;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable Thread thread;
    private volatile @Nullable ZabException failure;
    private volatile boolean imported;
    private volatile String waitingFor = "the import is running";

    /** Throws {@link StartException} if the node cannot propose the file's largest block. */
    public Importer(TreeFile file, MountHost host, Supplier<State> state, String threadName) {
        long needed = (long) file.blockBytesMax() + CommandFormat.IMPORT_HEADER_BYTES;
        if (needed > host.payloadBytesMax() && needed > host.payloadBytesRequested()) {
            throw new StartException("Cannot import " + file.path() + ": its largest block has " + needed
                    + " bytes, and the node's payloadBytesMax is " + host.payloadBytesMax()
                    + ". Give every voter a payloadBytesMax of at least " + needed
                    + ". Above 64 MiB, shrink the largest node in ZooKeeper and export again");
        }
        this.file = file;
        this.host = host;
        this.state = state;
        this.threadName = threadName;
    }

    public void start(Runnable onImported) {
        Thread started = Thread.ofPlatform().daemon().name(threadName).unstarted(() -> run(onImported));
        thread = started;
        started.start();
    }

    public void stop() {
        Optional.ofNullable(thread).ifPresent(Thread::interrupt);
    }

    /** Returns why the import has failed, if it has. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure).map(Throwable::getMessage);
    }

    /** Waits for the end of the import, and throws {@link ZabException} if it failed. */
    public void await(Duration timeout) throws TimeoutException, InterruptedException {
        if (!ended.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException("The import of " + file.path() + " has not finished: " + waitingFor);
        }
        ZabException failed = failure;
        if (failed != null) {
            throw new ZabException(String.valueOf(failed.getMessage()), failed.getCause());
        } else if (!imported) {
            throw new ZabException(
                    "Cannot import " + file.path()
                            + ": its thread failed, and the node has stopped. The import continues at the next start with this file");
        }
    }

    private void run(Runnable onImported) {
        try {
            importFile();
            LOG.info("The ZooKeeper tree holds the import of {}, which has {} nodes", file.path(), file.nodes());
            onImported.run();
            imported = true;
        } catch (InterruptedException | ClosedByInterruptException _) {
            failure = new ZabException("The import of " + file.path()
                    + " was interrupted because the node stopped. It continues at the next start with this file");
        } catch (IOException | ZabException | IllegalArgumentException e) {
            failure = new ZabException("Cannot import " + file.path() + ": " + e.getMessage(), e);
            LOG.error("Cannot import {}: {}. This node admits no ZooKeeper client", file.path(), e.getMessage());
        } catch (Throwable t) {
            host.fail(t);
        } finally {
            ended.countDown();
        }
    }

    private void importFile() throws IOException, InterruptedException {
        // Without the barrier, the state could be that of a log which is still being replayed.
        boolean current = false;
        while (!current) {
            current = succeeded(host.readBarrier(STEP_DEADLINE, MountHost.Lane.DIRECT));
        }
        if (!isNeeded(Integer.MAX_VALUE)) {
            return;
        }
        file.readBlocks(this::propose);
        propose(file.blockChecksums().size(), new byte[0]);
    }

    private void propose(int number, byte[] block) throws IOException, InterruptedException {
        byte[] command = CommandFormat.encode(new Command.Import(file.id(), number, file.sourceZxid(), block));
        while (isNeeded(number)) {
            if (succeeded(host.propose(command, 1, STEP_DEADLINE, MountHost.Lane.DIRECT)) && isNeeded(number)) {
                throw new IOException("the cluster rejected block " + number + ". Export the tree again");
            }
        }
    }

    /** Returns whether the cluster lacks this block, and throws if it cannot take the file. */
    private boolean isNeeded(int block) throws IOException {
        State now = state.get();
        Imports.Running running = now.imports().running();
        if (now.imports().finished() == file.id()) {
            return false;
        } else if (running != null && running.file() != file.id()) {
            throw new IOException(
                    "the cluster has begun to import a different file. Give every node the same file, or empty the data directories and start again");
        } else if (running == null && !now.tree().isEmpty()) {
            throw new IOException("the tree is not empty: it has " + now.tree().size()
                    + " nodes. Nothing was written. Import into a new cluster, or start without the import");
        }
        return running == null || running.blocks() <= block;
    }

    private boolean succeeded(CompletableFuture<?> step) throws InterruptedException {
        try {
            step.get(2 * STEP_DEADLINE.toSeconds(), TimeUnit.SECONDS);
            waitingFor = "the import is running";
            return true;
        } catch (ExecutionException | TimeoutException e) {
            waitingFor =
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
            Thread.sleep(RETRY_MILLIS);
            return false;
        }
    }
}
