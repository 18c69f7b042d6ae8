package io.zab.embedded.internal;

import io.zab.ZabNode;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The wait at the end of a start. */
public final class Startup {
    private static final Logger LOG = LoggerFactory.getLogger(Startup.class);

    /** Long enough for an activation that nothing prevents. */
    private static final Duration ACTIVATION = Duration.ofSeconds(3);

    private Startup() {}

    /**
     * Waits until the node is ready, and briefly for its mounts. A pending version fails no start, because it may need the
     * rest of the rollout, which waits for this start.
     */
    public static void await(ZabNode node, Duration timeout) throws TimeoutException, InterruptedException {
        long began = System.nanoTime();
        while (true) {
            Duration left = timeout.minusNanos(System.nanoTime() - began);
            boolean last = left.compareTo(ACTIVATION) <= 0;
            boolean wasReady = node.status().ready();
            try {
                // Unlike awaitReady, this returns on a suspended node, which must run to be repaired.
                node.awaitMountsActive(left.isNegative() ? Duration.ZERO : last ? left : ACTIVATION);
                return;
            } catch (TimeoutException e) {
                if (node.status().ready() && (wasReady || last)) {
                    LOG.info("The start continues. {}", e.getMessage());
                    return;
                }
                if (last) {
                    throw e;
                }
            }
        }
    }
}
