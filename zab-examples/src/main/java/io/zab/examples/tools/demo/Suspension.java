package io.zab.examples.tools.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a process stopped with SIGSTOP, but no longer than this program lives.
 *
 * <p>A node exits when the demo's end of its stdin closes, but a stopped node cannot notice that. So a shell sends
 * the signal, waits for the end of its own stdin, and then continues the node. That works even if the demo is killed.
 */
final class Suspension {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String SCRIPT =
            "trap '' HUP INT TERM PIPE; kill -STOP \"$1\" || exit; echo stopped; read line; kill -CONT \"$1\"";

    private final Process shell;

    private Suspension(Process shell) {
        this.shell = shell;
    }

    /**
     * Stops a process.
     *
     * @throws IOException if there is no POSIX shell, or the signal cannot be sent
     */
    static Suspension of(Process process) throws IOException, InterruptedException {
        if (!process.supportsNormalTermination()) {
            throw new IOException("Pausing a node needs sh and SIGSTOP, which Windows lacks."
                    + " Kill or restart the node instead, or run the demo in WSL");
        }
        Process shell = new ProcessBuilder("sh", "-c", SCRIPT, "sh", Long.toString(process.pid()))
                .redirectErrorStream(true)
                .start();
        BufferedReader output = shell.inputReader();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!output.ready() && System.nanoTime() - deadline < 0 && !shell.waitFor(1, TimeUnit.MILLISECONDS)) {
            // Wait for the shell's first line.
        }
        String answer = output.ready() ? output.readLine() : "no answer from the shell";
        Suspension suspension = new Suspension(shell);
        if (!"stopped".equals(answer)) {
            suspension.end();
            throw new IOException("Cannot pause process " + process.pid() + ": " + answer);
        }
        return suspension;
    }

    /** Continues the process, if it still exists. */
    void end() throws IOException, InterruptedException {
        shell.getOutputStream().close();
        if (!shell.waitFor(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new IOException("The shell that resumes a node has not finished in " + TIMEOUT.toSeconds() + " s");
        }
    }
}
