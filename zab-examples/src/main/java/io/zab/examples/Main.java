package io.zab.examples;

import io.zab.examples.tools.ToolCommands;
import io.zab.server.cli.ServerCommands;
import io.zab.server.program.Program;
import io.zab.server.program.Terminal;

/** The entry point of {@code zab-examples.jar}, which adds the demo and the benchmark to the server. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        io.zab.server.Main.runAndExit(terminal -> run(terminal, args));
    }

    /** Runs one command and returns its exit status. */
    static int run(Terminal terminal, String... args) {
        Program program = new Program(
                "java -jar zab-examples.jar",
                "A replicated key-value store with locks, queues, configuration and work groups, built on zab."
                        + " Its commands run, try, verify and benchmark it.",
                new ToolCommands(),
                new ServerCommands());
        return program.run(terminal, args);
    }
}
