package io.zab.examples.tools;

import io.zab.examples.tools.bench.Bench;
import io.zab.examples.tools.bench.BenchResult;
import io.zab.examples.tools.machine.Folders;
import io.zab.server.program.Command;
import io.zab.server.program.ExitStatus;
import io.zab.server.program.Terminal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The {@code bench} command. */
@CommandLine.Command(
        name = "bench",
        description =
                "Benchmark three nodes in this process, with loopback sockets and durable logs. Reports throughput,"
                        + " latency and fsyncs.")
final class BenchCommand extends Command {
    @CommandLine.Option(
            names = "--outstanding",
            paramLabel = "N",
            defaultValue = "256",
            description = "Number of concurrent requests. Default: ${DEFAULT-VALUE}")
    private int outstanding;

    @CommandLine.Option(
            names = "--payload",
            paramLabel = "BYTES",
            defaultValue = "1024",
            description = "Payload size of each request. Default: ${DEFAULT-VALUE}")
    private int payload;

    @CommandLine.Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "10",
            description = "Seconds to measure. Default: ${DEFAULT-VALUE}")
    private int seconds;

    @CommandLine.Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "5",
            description = "Seconds to run before measuring. Default: ${DEFAULT-VALUE}")
    private int warmup;

    @CommandLine.Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Directory for the three logs, on the disk to measure. Its folders node-1 to node-3 are deleted."
                            + " Default: a temporary directory")
    private @Nullable Path dir;

    BenchCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run() throws Exception {
        if (outstanding < 1 || outstanding > 1_000_000) {
            throw misused("--outstanding is " + outstanding + "; it must be from 1 to 1000000");
        }
        if (payload < 1 || payload > 16 << 20) {
            throw misused("--payload is " + payload + "; it must be from 1 to " + (16 << 20) + " bytes");
        }
        if (seconds < 1 || warmup < 0) {
            throw misused(
                    "--seconds must be at least 1 and --warmup at least 0, but were " + seconds + " and " + warmup);
        }
        Path directory = dir == null ? Files.createTempDirectory("zab-bench-") : Files.createDirectories(dir);
        if (Files.getFileStore(directory).type().equals("tmpfs")) {
            terminal.err()
                    .println(directory
                            + " is in memory (tmpfs): fsync costs nothing there. Use --dir to choose a disk.");
        }
        Thread self = Thread.currentThread();
        CountDownLatch cleanedUp = new CountDownLatch(1);
        Thread hook = new Thread(() -> endAndAwait(self, cleanedUp), "interrupted");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            BenchResult result = Bench.run(directory, outstanding, payload, warmup, seconds);
            terminal.out().println(json ? result.json() : result.text());
            return result.errors() == 0 ? ExitStatus.DONE : ExitStatus.FAILED;
        } finally {
            for (int id = 1; id <= 3; id++) {
                Folders.delete(directory.resolve("node-" + id));
            }
            if (dir == null) {
                Folders.delete(directory);
            }
            cleanedUp.countDown();
            removeHook(hook);
        }
    }

    /** On Ctrl-C, gives the benchmark time to delete its logs, which may be large. */
    private static void endAndAwait(Thread bench, CountDownLatch cleanedUp) {
        bench.interrupt();
        try {
            var _ = cleanedUp.await(5, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
