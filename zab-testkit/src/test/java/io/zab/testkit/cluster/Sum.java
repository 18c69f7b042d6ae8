package io.zab.testkit.cluster;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNodeBuilder;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A small library with a mount: it adds numbers, records its node's events and proposes a last command on close. */
final class Sum implements TypedStateMachine<Long, Long>, MountListener {
    static final long ON_CLOSING = 1000;
    static final long POISON = -1;

    final Set<Integer> peersGone = ConcurrentHashMap.newKeySet();
    volatile long total;
    volatile boolean closed;

    private volatile MountHost host;
    private final Mount<Long, Long, Sum> mount = Mount.withListener(1, "sum", 1, Codec.longs(), this, this);

    private Sum() {}

    public static Sum create() {
        return new Sum();
    }

    static Sum addTo(ZabNodeBuilder builder) {
        Sum sum = new Sum();
        builder.mount(sum.mount);
        return sum;
    }

    Mount<Long, Long, Sum> mount() {
        return mount;
    }

    boolean isFollowedBy(int peer) {
        return host.isFollowedBy(PeerId.of(peer));
    }

    long add(long n) {
        return mount.propose(n).join();
    }

    @Override
    public Long apply(Long n, Transaction transaction) {
        if (n == POISON) {
            throw new IllegalArgumentException("poisoned");
        }
        long sum = total + n;
        total = sum;
        return sum;
    }

    @Override
    public Snapshot snapshot() {
        long view = total;
        return out -> out.writeLong(view);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        total = in.readLong();
    }

    @Override
    public void onPeerGone(PeerId peer) {
        peersGone.add(peer.value());
    }

    @Override
    public void onStart(MountHost started) {
        host = started;
    }

    @Override
    public void onClosing() {
        try {
            host.propose(Codec.longs().encode(ON_CLOSING), 1, host.proposeTimeout(), MountHost.Lane.CONTROL)
                    .exceptionally(_ -> null)
                    .join();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void onClosed() {
        closed = true;
    }
}
