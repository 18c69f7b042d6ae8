package io.zab.benchmarks.voter;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads the CPU time of this JVM's Java threads, because the process's time is too coarse for an idle node. It omits
 * the compiler, the collector, the harness and ZooKeeper's client, which would run elsewhere. The load's threads count,
 * because zab does a part of each write on its caller's thread.
 */
final class NodeCpu {
    private static final Pattern OMITTED = Pattern.compile("main|parent-watch|.*-SendThread\\(.*|.*-EventThread");

    /** A thread may end, so the last value of each is kept. */
    private final Map<Long, Long> nanosByThread = new HashMap<>();

    long nanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null && !OMITTED.matcher(thread.getThreadName()).matches()) {
                long id = thread.getThreadId();
                nanosByThread.merge(id, Math.max(0, threads.getThreadCpuTime(id)), Math::max);
            }
        }
        return nanosByThread.values().stream().mapToLong(Long::longValue).sum();
    }
}
