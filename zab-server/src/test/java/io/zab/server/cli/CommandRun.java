package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.Main;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** One command of the program, running on its own thread in this JVM. */
public final class CommandRun {
    private static final int CHANGE_ATTEMPTS = 5;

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

    /**
     * Runs a command to its end, and checks its exit status. It repeats a voter change whose outcome is unknown, as the
     * command advises, because any change of leader can cause that.
     */
    public static CommandRun expect(int status, Object... arguments) throws Exception {
        String[] words = Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new);
        CommandRun run = new CommandRun(words);
        int attempts = words[0].equals("members") && status != ExitStatus.NO_QUORUM ? CHANGE_ATTEMPTS : 1;
        while (--attempts > 0 && run.status() == ExitStatus.NO_QUORUM) {
            run = new CommandRun(words);
        }
        assertThat(run.status())
                .as("%s: %s", String.join(" ", words), run.err())
                .isEqualTo(status);
        return run;
    }

    /** Waits for the exit status. */
    public int status() throws Exception {
        return status.get(120, TimeUnit.SECONDS);
    }

    /** Interrupts the command and waits for its end. A node closes gracefully, and frees its ports and its directory. */
    void stop() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        thread.interrupt();
        status();
        // The command abandons a part that closes slowly, and relies on the exit of its process.
        for (Thread closing : Thread.getAllStackTraces().keySet()) {
            if (closing.getName().startsWith("close ") && !before.contains(closing)) {
                closing.join(TimeUnit.MINUTES.toMillis(1));
                assertThat(closing.isAlive()).as(closing.getName()).isFalse();
            }
        }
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
