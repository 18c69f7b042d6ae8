package io.zab.benchmarks.workload;

import io.zab.PeerId;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.CuratorCluster;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.CoordinationOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A child process that takes a lock and keeps it until it is killed. It also ends when its parent does. */
public final class HolderProcess implements AutoCloseable {
    static final String LOCK = "lock";
    static final int ZAB_ID = 3;
    static final CoordinationOptions FAST_RELEASE =
            CoordinationOptions.defaults().releaseOnDisconnect(true);

    private static final Duration CURATOR_SESSION = Duration.ofSeconds(4);
    private static final String HELD = "held";

    private final Process process;

    private HolderProcess(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                // Otherwise the killed JVM leaves a file in the temporary directory.
                "-XX:-UsePerfData",
                "-Dlog=" + System.getProperty("log", "OFF"),
                "-cp",
                System.getProperty("java.class.path"),
                HolderProcess.class.getName()));
        command.addAll(List.of(arguments));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Starts a zab node with fast release, which hands any leadership to node {@code leader} before it locks. */
    static HolderProcess zab(String peers, Path directory, int leader) throws IOException {
        return new HolderProcess("zab", peers, directory.toString(), String.valueOf(leader));
    }

    /** Starts a Curator client. */
    static HolderProcess curator(String address) throws IOException {
        return new HolderProcess("curator", address);
    }

    void awaitHeld() throws Exception {
        BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        if (!Waits.get(Waits.inThread("holder-output", () -> output.lines().anyMatch(HELD::equals)))) {
            throw new IllegalStateException("The holder process ended before it had the lock. See its error output");
        }
    }

    /** Sends SIGKILL. Unlike {@link Process#destroyForcibly()}, it leaves the process's standard input open. */
    void kill() {
        if (!process.toHandle().destroyForcibly()) {
            throw new IllegalStateException("The holder process ended before it was killed");
        }
    }

    @Override
    public void close() {
        process.destroyForcibly()
                .onExit()
                .orTimeout(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Runs the child process. */
    public static void main(String[] arguments) throws Exception {
        var unused = Waits.inThread("parent-watch", () -> {
            System.in.transferTo(OutputStream.nullOutputStream());
            Runtime.getRuntime().halt(1);
            return true;
        });
        Cluster.Mutex mutex = arguments[0].equals("zab")
                ? joinZab(arguments[1], Path.of(arguments[2]), PeerId.of(Integer.parseInt(arguments[3])))
                : CuratorCluster.mutex(CuratorCluster.connect(arguments[1], CURATOR_SESSION), LOCK);
        mutex.lock();
        System.out.println(HELD);
        Thread.sleep(Waits.LIMIT.toMillis());
        Runtime.getRuntime().halt(1);
    }

    private static Cluster.Mutex joinZab(String peers, Path directory, PeerId leader) throws Exception {
        ZabMember member = new ZabMember(ZAB_ID, peers, directory, FAST_RELEASE);
        member.awaitSession();
        member.yieldTo(leader);
        return member.mutex(LOCK);
    }
}
