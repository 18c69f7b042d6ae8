package io.zab.spring;

import io.zab.StartException;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.embedded.Standalone;
import io.zab.recipes.Coordination;
import io.zab.transport.Transport;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The running node, its recipes and its transport, which a standalone node lacks. The public beans derive from this one.
 *
 * <p>The node's life is that of this bean, not a lifecycle phase. Spring creates a bean before its dependents and
 * destroys it after them, so they can use the node in their constructors and destroy methods. Spring destroys beans
 * only after the web server has finished its requests.
 */
record ManagedNode(
        ZabNode node, Coordination coordination, @Nullable Transport transport) implements AutoCloseable {
    /** Starts a node without a network, and returns when it is ready. */
    static ManagedNode standalone(ZabProperties properties, ZabNodeBuilder builder, Coordination coordination) {
        try {
            return new ManagedNode(Standalone.start(builder.mount(coordination.mount())), coordination, null);
        } catch (StartException e) {
            throw PropertyException.translate(e, properties);
        } catch (ZabException e) {
            throw explainStop(e);
        }
    }

    /** Starts a member of a cluster. If that fails, nothing is left running. */
    static ManagedNode start(
            ZabProperties properties, ZabNodeBuilder builder, Coordination coordination, Transport transport)
            throws InterruptedException {
        ZabNode node = null;
        try {
            node = builder.transport(transport).mount(coordination.mount()).start();
            awaitReady(node, properties.startupTimeout());
            return new ManagedNode(node, coordination, transport);
        } catch (InterruptedException | RuntimeException e) {
            if (node != null) {
                node.close();
            }
            transport.close();
            if (node == null && e instanceof StartException failure) {
                throw PropertyException.translate(failure, properties);
            }
            throw e;
        }
    }

    /** Lets the mount finish its start. If that fails, nothing is left running. */
    void finishStart(OptionalMount mount) throws InterruptedException {
        try {
            mount.afterStart();
        } catch (InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private static void awaitReady(ZabNode node, Duration timeout) throws InterruptedException {
        if (timeout.isZero()) {
            return;
        }
        try {
            node.awaitMountsActive(timeout);
        } catch (TimeoutException e) {
            throw new PropertyException(
                    "zab.startup-timeout of " + timeout.toMillis() + " ms has passed: "
                            + PropertyException.withPropertyNames(String.valueOf(e.getMessage()))
                            + "\nStart the other nodes at the same time, or remove the property to start without waiting",
                    e);
        } catch (ZabException e) {
            throw explainStop(e);
        }
    }

    /** Names the property to set, if the node has stopped for lack of one. */
    private static ZabException explainStop(ZabException stop) {
        String message = String.valueOf(stop.getMessage());
        return PropertyException.lacksZookeeperMount(message)
                ? new PropertyException(PropertyException.withPropertyNames(message), stop)
                : stop;
    }

    @Override
    public void close() {
        try {
            node.close();
        } finally {
            if (transport != null) {
                transport.close();
            }
        }
    }
}
