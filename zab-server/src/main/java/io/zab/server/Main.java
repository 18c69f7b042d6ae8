package io.zab.server;

import io.zab.http.internal.http.HttpServer;
import io.zab.server.cli.ServerCommands;
import io.zab.server.client.NodeClient;
import io.zab.server.program.ProcessOutput;
import io.zab.server.program.Program;
import io.zab.server.program.Terminal;
import java.util.Locale;
import java.util.function.ToIntFunction;

/** The entry point of {@code zab-server.jar}. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        runAndExit(terminal -> run(terminal, args));
    }

    /** Runs a command as the only work of this process, and exits with its status. */
    public static void runAndExit(ToIntFunction<Terminal> command) {
        HttpServer.avoidMBeanServer();
        // Some locales have their own digits, which would also break the script for completion.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        // Otherwise Netty loads Flight Recorder.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        ProcessOutput.install();
        int status = command.applyAsInt(new Terminal(System.out, System.err));
        // A shutdown hook would be too early: after a signal, a command still needs its client to release a lock.
        NodeClient.stopAll();
        ProcessOutput.flushAtExit();
        System.exit(status);
    }

    /** Runs one command and returns its exit status. */
    public static int run(Terminal terminal, String... args) {
        Program program = new Program(
                "zab",
                "Runs and operates a zab cluster that serves a key-value store, locks, queues, configuration and"
                        + " work groups over HTTP.",
                new ServerCommands());
        return program.run(terminal, args);
    }
}
