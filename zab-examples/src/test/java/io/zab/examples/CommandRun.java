package io.zab.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** One command of the program, running on its own thread in this JVM. */
public final class CommandRun {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final FutureTask<Integer> status;
    private final Thread thread;
    private volatile boolean outputClosed;

    public CommandRun(String... arguments) {
        PrintStream results = new PrintStream(out, true, StandardCharsets.UTF_8) {
            @Override
            public boolean checkError() {
                return outputClosed;
            }
        };
        Terminal terminal = new Terminal(results, new PrintStream(err, true, StandardCharsets.UTF_8));
        status = new FutureTask<>(() -> Main.run(terminal, arguments));
        thread = new Thread(status, "command");
        thread.setDaemon(true);
        thread.start();
    }

    /** Runs a command to its end, and checks its exit status. */
    public static CommandRun expect(int status, Object... arguments) throws Exception {
        CommandRun run =
                new CommandRun(Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(run.status()).as(run::err).isEqualTo(status);
        return run;
    }

    /** Waits for the exit status. */
    public int status() throws Exception {
        return status.get(120, TimeUnit.SECONDS);
    }

    /** Interrupts the command and waits for its end. A node closes gracefully. */
    void stop() throws Exception {
        thread.interrupt();
        status();
    }

    boolean hasEnded() {
        return status.isDone();
    }

    /** Acts as if the reader of stdout had gone. */
    void closeOutput() {
        outputClosed = true;
    }

    public String out() {
        return out.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
    }

    public String err() {
        return err.toString(StandardCharsets.UTF_8);
    }
}
