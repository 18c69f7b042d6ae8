package io.zab.server.cli;

import io.zab.server.node.NodeRuntime;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;

/** Base class of the commands that run a node until the process is stopped. */
abstract class ServingCommand extends Command {
    /** The demo holds each node's stdin open, so its nodes exit even if the demo itself is killed. */
    @CommandLine.Option(names = "--until-stdin-closes", hidden = true)
    private boolean untilStdinCloses;

    private final CompletableFuture<Integer> ended = new CompletableFuture<>();

    ServingCommand(Terminal terminal) {
        super(terminal);
    }

    /** Makes {@link #awaitEnd} return this exit status. */
    final void end(int status) {
        ended.complete(status);
    }

    /** Parses {@code --http}, or reports a usage error. */
    final InetSocketAddress httpAddress(String text, ApiOptions api) {
        try {
            return Addresses.listen(text, api.isHttps());
        } catch (IllegalArgumentException e) {
            throw misused(String.valueOf(e.getMessage()));
        }
    }

    /** Waits for Ctrl-C, a node failure or, with {@code --until-stdin-closes}, the end of stdin. */
    final int awaitEnd(NodeRuntime runtime) throws InterruptedException {
        if (untilStdinCloses) {
            endWithStdin();
        }
        Thread hook = new Thread(runtime::close, "close");
        Runtime.getRuntime().addShutdownHook(hook);
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler(this::threadEnded);
        try {
            return ended.get();
        } catch (ExecutionException e) {
            throw new AssertionError("The future never completes exceptionally", e);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
            removeHook(hook);
        }
    }

    /**
     * Halts the JVM if a thread dies of {@link OutOfMemoryError}. The HTTP server's threads may be dead too, and a
     * process that holds its port without responding is worse than one that exits.
     */
    private void threadEnded(Thread thread, Throwable thrown) {
        try {
            terminal.err().println("thread " + thread.getName() + " died of an uncaught exception");
            thrown.printStackTrace(terminal.err());
        } finally {
            if (thrown instanceof OutOfMemoryError) {
                Runtime.getRuntime().halt(ExitStatus.FAILED);
            }
        }
    }

    private void endWithStdin() {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (System.in.read() >= 0) {
                            // Discard input until the end of the stream.
                        }
                    } catch (IOException e) {
                        // Treat a read error as the end of the stream.
                    }
                    ended.complete(ExitStatus.DONE);
                },
                "stdin");
        thread.setDaemon(true);
        thread.start();
    }
}
