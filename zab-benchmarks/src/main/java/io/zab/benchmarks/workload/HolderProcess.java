package io.zab.benchmarks.workload;

import io.zab.PeerId;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.CuratorCluster;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.recipes.CoordinationOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A child process that takes a lock and keeps it until it is killed. It also ends when its parent does. */
public final class HolderProcess implements AutoCloseable {
    static final String LOCK = "lock";
    static final int ZAB_ID = 3;
    static final CoordinationOptions FAST_RELEASE =
            CoordinationOptions.defaults().releaseOnDisconnect(true);

    private static final Duration CURATOR_SESSION = Duration.ofSeconds(4);

    private final ChildJvm process;

    private HolderProcess(String... arguments) throws IOException {
        process = new ChildJvm(List.of("-Xmx256m"), HolderProcess.class, List.of(arguments));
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
        process.receive(Waits.LIMIT);
    }

    void kill() {
        process.kill();
    }

    @Override
    public void close() {
        process.close();
    }

    /** Runs the child process. */
    public static void main(String[] arguments) throws Exception {
        ChildJvm.listenToParent(_ -> {});
        Cluster.Mutex mutex = arguments[0].equals("zab")
                ? joinZab(arguments[1], Path.of(arguments[2]), PeerId.of(Integer.parseInt(arguments[3])))
                : CuratorCluster.mutex(CuratorCluster.connect(arguments[1], CURATOR_SESSION), LOCK);
        mutex.lock();
        ChildJvm.reply("held");
        Thread.sleep(Waits.LIMIT);
        Runtime.getRuntime().halt(1);
    }

    private static Cluster.Mutex joinZab(String peers, Path directory, PeerId leader) throws Exception {
        ZabMember member = new ZabMember(ZAB_ID, peers, directory, FAST_RELEASE);
        member.awaitSession();
        member.yieldTo(leader);
        return member.mutex(LOCK);
    }
}
