package io.zab.zookeeper.sim;

import io.zab.zookeeper.internal.connection.Connection;
import io.zab.zookeeper.internal.wire.JuteReader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/** A connection between a client and a process. Each direction keeps its order and has a bounded delay, until it is cut. */
final class Link extends TestChannel {
    final SimNode node;
    final boolean slow;
    boolean cutToNode;
    boolean cutToClient;

    private final ZkRun run;
    private final SimClient client;
    private final Deque<Runnable> toNode = new ArrayDeque<>();
    private final Deque<Runnable> toClient = new ArrayDeque<>();
    private Connection connection;
    private boolean closed;

    Link(ZkRun run, SimClient client, SimNode node) {
        this.run = run;
        this.client = client;
        this.node = node;
        this.slow = run.isFaulty() && run.oneIn(5);
        deliver(() -> connection = node.frontend().accept(this));
    }

    /** A tenth of the timeout is the longest delay that the session argument allows. */
    private long delay() {
        return run.random.nextLong(client.timeout / (slow ? 10 : 500));
    }

    void write(byte[] frame) {
        deliver(() -> {
            if (!closed) {
                client.onDelivered(this);
                connection.onBytes(ByteBuffer.wrap(frame));
            }
        });
    }

    void closeByClient() {
        deliver(() -> connection.onClosed());
    }

    private void deliver(Runnable event) {
        if (!cutToNode) {
            toNode.add(event);
            run.after(delay(), () -> node.onLoop(0, () -> toNode.remove().run()));
        }
    }

    private void reply(Runnable event) {
        if (!cutToClient) {
            toClient.add(event);
            run.after(delay(), () -> {
                Runnable next = toClient.remove();
                if (client.isUsing(this)) {
                    next.run();
                }
            });
        }
    }

    @Override
    void onFrame(JuteReader frame) {
        reply(() -> client.onFrame(frame));
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            // A client must not depend on seeing the close.
            cutToClient |= run.isFaulty() && run.oneIn(2);
            reply(client::disconnect);
        }
    }
}
