package io.zab.examples.tools.demo;

import io.zab.examples.tools.machine.Folders;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** While open, kills the nodes and deletes their directory if this program is stopped, for example by Ctrl-C. */
final class StopWithProgram implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StopWithProgram.class);

    private final DemoCluster cluster;
    private final Path directory;
    private final Thread hook = new Thread(this::ended, "interrupted");

    StopWithProgram(DemoCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void ended() {
        try {
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }
            Folders.delete(directory);
        } catch (IOException e) {
            LOG.warn("could not delete {}: {}", directory, e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            LOG.debug("the shutdown hook is already running", e);
        }
    }
}
