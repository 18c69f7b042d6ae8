package io.zab.server.cli;

import io.zab.http.internal.json.Json;
import io.zab.http.internal.recipes.Ttl;
import io.zab.recipes.Limits;
import io.zab.server.client.LockClient;
import io.zab.server.client.NodeClient.Answer;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.StopRequest;
import io.zab.server.program.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code lock NAME -- COMMAND} command. */
@CommandLine.Command(
        name = "lock",
        showEndOfOptionsDelimiterInUsageHelp = true,
        description = "Run a command while holding a lock, and exit with the command's status. The fencing token is in"
                + " the environment variable ZAB_LOCK_TOKEN. If the lock is lost, stops the command and exits with 1.",
        footer = {"", "Example:", "  lock billing --wait 10000 -- ./send-invoices --month 5"})
final class LockCommand extends RecipeCommand {
    private static final long CHECK_MILLIS = 10;
    private static final int REQUESTS_MAX = 3;

    /** How long the command may take to end after this program was asked to stop. */
    private static final Duration STOP_GRACE = Duration.ofSeconds(5);

    /** The command gets SIGTERM when this share of the ttl remains without a renewal. */
    private static final double TERMINATE_AT = 0.3;

    /** The command gets SIGKILL when this share of the ttl remains. */
    private static final double KILL_AT = 0.1;

    @CommandLine.Parameters(index = "0", paramLabel = "NAME", description = "The lock: 1 to 505 bytes of UTF-8.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private String name;

    @CommandLine.Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments, after --. No shell is involved.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private List<String> command;

    @CommandLine.Option(
            names = "--wait",
            paramLabel = "MS",
            description = "Exit with 1 if the lock is still busy after this long; 0 tries once. Default: no limit")
    private @Nullable Long waitMillis;

    @CommandLine.Option(
            names = "--ttl",
            paramLabel = "MS",
            defaultValue = "" + Ttl.DEFAULT_MILLIS,
            description = "How long the lock lasts without a renewal. Default: ${DEFAULT-VALUE}")
    private long ttlMillis;

    LockCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        checked("lock name", name);
        // Without the delimiter, an argument such as --json would be taken from the command.
        int delimiter = arguments().indexOf("--");
        if (delimiter < 0 || arguments().size() - delimiter - 1 < command.size()) {
            throw misused("Put -- before the command: lock NAME [OPTIONS] -- COMMAND [ARGUMENTS]");
        }
        command.forEach(this::readable);
        Duration ttl = Duration.ofMillis(inRange("--ttl", ttlMillis, Ttl.MIN_MILLIS, Ttl.MAX_MILLIS));
        if (waitMillis != null) {
            inRange("--wait", waitMillis, 0, Limits.DELAY.toMillis());
        }
        try (StopRequest stop = new StopRequest(STOP_GRACE.multipliedBy(2))) {
            LockClient lock = acquire(ttl, stop);
            return runHolding(lock, ttl, stop);
        }
    }

    /** Waits for the lock. If the node fails meanwhile, asks again, which may reach another node. */
    private LockClient acquire(Duration ttl, StopRequest stop) throws InterruptedException {
        long began = System.nanoTime();
        for (int requests = 1; ; requests++) {
            Answer accepted = successful(read(tracked((http, server, timeout) ->
                    LockClient.request(http, server, name, ttl, waitLeft(began), shareOf(timeout)))));
            LockClient lock = new LockClient(client(), lastServer(), name, ttl, accepted);
            if (accepted.status() == 202 && requests == 1) {
                terminal.err().println("Waiting for the lock " + Terminal.escape(name));
            }
            String problem = await(lock, stop);
            if (problem == null) {
                return lock;
            }
            // The node may still have this request, and the next one would queue behind it.
            lock.release();
            if (requests == REQUESTS_MAX) {
                throw new CommandFailed(ExitStatus.FAILED, "The command was not started. " + problem);
            }
        }
    }

    /** Divides the timeout among the nodes, so that a frozen one leaves time for the others. Each gets a full poll. */
    private Duration shareOf(Duration timeout) {
        long poll = Math.min(timeout.toMillis(), LockClient.POLL.toMillis());
        return Duration.ofMillis(Math.max(poll, timeout.toMillis() / uris().size()));
    }

    private @Nullable Duration waitLeft(long began) {
        return waitMillis == null
                ? null
                : Duration.ofMillis(Math.max(0, waitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began)));
    }

    /** Returns null once the lock is held, or else why this request has failed. */
    private @Nullable String await(LockClient lock, StopRequest stop) throws InterruptedException {
        try {
            while (!stop.isRequested()) {
                Answer answer = lock.poll();
                if (answer.status() == 410 || (answer.status() >= 500 && answer.status() <= 504)) {
                    return answer.error();
                }
                if (successful(answer).status() == 200) {
                    return null;
                }
            }
        } catch (IOException e) {
            return lastServer() + ": no answer (" + e + ")";
        }
        lock.release();
        throw new CommandFailed(ExitStatus.FAILED, "Stopped while waiting for the lock");
    }

    private int runHolding(LockClient lock, Duration ttl, StopRequest stop) throws InterruptedException {
        Process process;
        try {
            process = start(lock, ttl, stop);
        } catch (CommandFailed e) {
            lock.release();
            throw e;
        }
        boolean lost;
        try {
            while (isSafe(lock, ttl) && !stop.isRequested() && process.isAlive()) {
                process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            }
            // If this program was paused, a command that has ended may have outlived the lock.
            lost = process.isAlive() ? !isSafe(lock, ttl) : lock.remainingNanos() <= 0;
        } finally {
            if (process.isAlive()) {
                terminate(process, lock, ttl);
            }
        }
        String problem = lock.problem();
        boolean released = lock.release();
        if (lost) {
            terminal.err()
                    .println("Lost the lock " + Terminal.escape(name) + " while the command was running. " + problem);
        } else if (!released) {
            terminal.err().println("Could not release the lock " + Terminal.escape(name) + "; it expires by itself");
        }
        if (json) {
            terminal.out()
                    .println(Json.write(Json.object(
                            "lock",
                            name,
                            "token",
                            Json.large(lock.token()),
                            "exitStatus",
                            process.exitValue(),
                            "lost",
                            lost)));
        }
        return lost ? ExitStatus.FAILED : process.exitValue();
    }

    private Process start(LockClient lock, Duration ttl, StopRequest stop) {
        if (stop.isRequested()) {
            throw new CommandFailed(ExitStatus.FAILED, "Stopped before the command was started");
        }
        if (!isSafe(lock, ttl)) {
            throw new CommandFailed(
                    ExitStatus.FAILED, "The command was not started: the node answered too slowly. Raise --ttl");
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().remove(ClientOptions.TOKEN_VARIABLE);
        builder.environment().put("ZAB_LOCK_TOKEN", Long.toString(lock.token()));
        try {
            return builder.start();
        } catch (IOException e) {
            throw new CommandFailed(ExitStatus.FAILED, Terminal.escape(e.getMessage()));
        }
    }

    private static boolean isSafe(LockClient lock, Duration ttl) {
        return !lock.isLost() && lock.remainingNanos() > ttl.toNanos() * TERMINATE_AT;
    }

    private static void terminate(Process process, LockClient lock, Duration ttl) throws InterruptedException {
        long end = System.nanoTime() + STOP_GRACE.toNanos();
        if (!ProcessTree.stop(
                process, () -> System.nanoTime() - end < 0 && lock.remainingNanos() > ttl.toNanos() * KILL_AT)) {
            throw new CommandFailed(
                    ExitStatus.FAILED,
                    "Process " + process.pid() + " is still running after SIGKILL, and its lock expires");
        }
    }
}
