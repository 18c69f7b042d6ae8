package io.zab.server.cli;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Stops a process together with its descendants. */
final class ProcessTree {
    private static final long CHECK_MILLIS = 10;
    private static final long KILL_SECONDS = 5;

    private ProcessTree() {}

    /**
     * Sends SIGTERM to all processes of the tree, then SIGKILL to those that still run when {@code mayWait} turns
     * false.
     *
     * @return whether the root process has ended
     */
    static boolean stop(Process root, BooleanSupplier mayWait) throws InterruptedException {
        // List the descendants first. Once their parent has ended, they can no longer be found.
        Set<ProcessHandle> tree = new LinkedHashSet<>(List.of(root.toHandle()));
        root.descendants().forEach(tree::add);
        try {
            tree.forEach(ProcessHandle::destroy);
            while (tree.stream().anyMatch(ProcessHandle::isAlive) && mayWait.getAsBoolean()) {
                Thread.sleep(CHECK_MILLIS);
            }
        } finally {
            for (ProcessHandle process : List.copyOf(tree)) {
                if (process.isAlive()) {
                    process.descendants().forEach(tree::add);
                }
            }
            tree.forEach(ProcessHandle::destroyForcibly);
        }
        return root.waitFor(KILL_SECONDS, TimeUnit.SECONDS);
    }
}
