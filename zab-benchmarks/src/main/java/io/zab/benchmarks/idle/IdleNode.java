package io.zab.benchmarks.idle;

import io.zab.Codec;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.ChildJvm;
import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.recipes.job.Schedule;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.Semaphore;

/** The JVM of one idle node. It replies after each step, and takes the next one when its parent sends a line. */
public final class IdleNode {
    private IdleNode() {}

    /** Takes the node's id, its data directory, and the peers, which are empty for a standalone node. */
    public static void main(String[] arguments) {
        try {
            run(arguments[0], arguments[1], arguments[2]);
        } catch (Exception e) {
            e.printStackTrace(System.err);
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(String id, String directory, String peers) throws Exception {
        Semaphore steps = new Semaphore(0);
        ChildJvm.listenToParent(_ -> steps.release());
        Zab zab = peers.isEmpty() ? Zab.standalone(Path.of(directory)) : join(id, directory, peers);
        zab.node().awaitReady(Waits.LIMIT);
        ChildJvm.reply("ready");

        steps.acquire();
        ChildJvm.reply(footprint());
        Hold hold = Waits.get(zab.lock("lock-" + id).acquire());
        var _ = zab.job("hourly", Schedule.every(Duration.ofHours(1))).run(_ -> {});
        Semaphore consumed = new Semaphore(0);
        var queue = zab.queue("queue-" + id, Codec.strings());
        var _ = queue.consume(1, _ -> consumed.release());
        ChildJvm.reply("in use");

        steps.acquire();
        ChildJvm.reply(footprint());
        Waits.get(queue.offer("message"));
        consumed.acquire();
        if (!hold.isValid()) {
            throw new IllegalStateException("Node " + id + " lost its lock while it was idle");
        }
        ChildJvm.reply("checked");
        steps.acquire();
    }

    /** Returns the number of zab's threads and the bytes of the live heap, separated by a space. */
    private static String footprint() {
        long threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("zab-"))
                .count();
        var memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return threads + " " + memory.getHeapMemoryUsage().getUsed();
    }

    private static Zab join(String id, String directory, String peers) {
        Properties settings = new Properties();
        settings.setProperty("zab.id", id);
        settings.setProperty("zab.data-dir", directory);
        settings.setProperty("zab.peers", peers);
        settings.setProperty("zab.tls.enabled", "false");
        return Zab.start(settings);
    }
}
