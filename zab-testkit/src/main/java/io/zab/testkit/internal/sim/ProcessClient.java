package io.zab.testkit.internal.sim;

import java.nio.ByteBuffer;

/**
 * An {@link Application} that also acts as a client of its own process, as a mount does on a real node. The events
 * arrive on the simulated protocol thread.
 */
public interface ProcessClient extends Application {
    /** Called once, before the process applies or restores anything. */
    void start(ProcessHost host);

    /** Called when the process leads this epoch and has applied all earlier ones. */
    void onLeading(long epoch);

    /** Called when the process stops leading. */
    void onNotLeading();

    /** Called when this process, as the leader, begins to synchronise a follower. */
    void onFollowerSync(int peer);

    /** Returns whether {@link ProcessHost#renew} must wait for this request, which begins with its eight-byte number. */
    default boolean threatensLease(int proposer, ByteBuffer request) {
        return true;
    }

    /** Called before a graceful shutdown. Requests proposed here precede it. */
    void onClosing();
}
