package io.zab.zookeeper.internal.runtime;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.zab.MountHost;
import io.zab.NodeStatus;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.PeerId;
import io.zab.StorageLowException;
import io.zab.concurrent.LeaseClock;
import io.zab.concurrent.ThreadLimit;
import io.zab.zookeeper.internal.session.Host;
import io.zab.zookeeper.internal.session.Timing;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link Host} of a real node. */
final class NodeHost implements Host {
    private static final Duration NO_DEADLINE = Duration.ofDays(3650);
    private static final int WORK_BYTES_MAX = 16 << 20;
    private static final int TASK_BYTES = 2048;

    private final MountHost node;
    private final Inbox inbox;
    private final Timing timing;
    private final Runnable onCapacity;
    private final SecureRandom random = new SecureRandom();
    private final Semaphore workBytes = new Semaphore(WORK_BYTES_MAX);
    /** Its thread ends when it is idle, so it needs no shutdown. */
    private final ThreadPoolExecutor worker = new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("zab-zookeeper-login", true));

    private volatile boolean capacityWanted;
    private boolean diskLow;
    /** Whether a write was proposed since the last {@link #flush}. */
    private boolean buffered;

    /** Creates a host. {@code onCapacity} runs on the server's thread when a refused write should be retried. */
    NodeHost(MountHost node, Timing timing, Inbox inbox, Runnable onCapacity) {
        this.node = node;
        this.inbox = inbox;
        this.timing = timing;
        this.onCapacity = onCapacity;
        worker.allowCoreThreadTimeOut(true);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long leaseNanoTime() {
        return LeaseClock.SYSTEM.nanoTime();
    }

    @Override
    public <T> boolean tryBlocking(int bytes, Supplier<T> work, Consumer<T> done) {
        if (!workBytes.tryAcquire(TASK_BYTES + bytes)) {
            return false;
        }
        boolean taken = ThreadLimit.tryExecute(worker, () -> {
            try {
                T result = work.get();
                inbox.addTask(() -> done.accept(result));
            } finally {
                workBytes.release(TASK_BYTES + bytes);
            }
        });
        if (!taken) {
            workBytes.release(TASK_BYTES + bytes);
        }
        return taken;
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    @Override
    public long epoch() {
        NodeStatus status = node.node().status();
        return status.ready() && node.activeVersion() > 0 ? status.epoch() : 0;
    }

    @Override
    public int activeVersion() {
        return node.activeVersion();
    }

    @Override
    public void requestVersion() {
        node.requestVersion();
    }

    @Override
    public long restoredFrom() {
        return node.restoredFrom().value();
    }

    @Override
    public boolean isFollowedBy(int peer) {
        return node.isFollowedBy(PeerId.of(peer)) && (timing.election() == timing.followerTimeout() || !isSilent(peer));
    }

    /** A wrong suspicion is harmless, so a long follower timeout need not delay the expiry of a frozen node's sessions. */
    private boolean isSilent(int peer) {
        return Stream.concat(node.node().status().peers().stream(), node.node().admin().observerProgress().stream())
                .anyMatch(other -> other.id().value() == peer
                        && other.lastContact() != null
                        && other.lastContact().toNanos() >= timing.election());
    }

    @Override
    public boolean tryWrite(byte[] command, Consumer<Outcome> failed) {
        if (command.length > node.payloadBytesMax()) {
            inbox.addTask(() -> failed.accept(Outcome.TOO_LARGE));
            return true;
        }
        diskLow = false;
        if (propose(command, failed)) {
            return true;
        } else if (diskLow) {
            return false;
        }
        capacityWanted = true;
        // The last write in flight may have completed before it could see the flag.
        return propose(command, failed);
    }

    private boolean propose(byte[] command, Consumer<Outcome> failed) {
        if (!node.hasRoom(command.length)) {
            return false;
        }
        CompletableFuture<?> future = node.propose(command, 1, NO_DEADLINE, MountHost.Lane.BUFFERED);
        // Another thread may have taken the last permit. The node reports that before propose returns.
        if (future.isCompletedExceptionally()) {
            Throwable refusal = future.handle((_, failure) -> failure).getNow(null);
            diskLow = refusal instanceof StorageLowException;
            if (diskLow || refusal instanceof OverloadedException) {
                return false;
            }
        }
        buffered = true;
        var _ = future.whenComplete((_, failure) -> {
            if (failure != null) {
                inbox.addTask(() -> failed.accept(outcomeOf(failure)));
            } else {
                inbox.wake();
            }
            if (capacityWanted) {
                capacityWanted = false;
                inbox.addTask(onCapacity);
            }
        });
        return true;
    }

    /** Starts the writes since the last call, as one batch. */
    void flush() {
        if (buffered) {
            buffered = false;
            node.flush();
        }
    }

    @Override
    public boolean isDiskLow() {
        return diskLow;
    }

    @Override
    public boolean hasPeers() {
        NodeStatus status = node.node().status();
        return !status.id().equals(status.leader())
                || status.peers().stream().anyMatch(peer -> !peer.id().equals(status.id()));
    }

    @Override
    public void control(byte[] command, Consumer<Outcome> done) {
        var _ = node.propose(command, 1, NO_DEADLINE, MountHost.Lane.CONTROL)
                .whenComplete((_, failure) -> inbox.addTask(() -> done.accept(outcomeOf(failure))));
    }

    @Override
    public void readBarrier(long deadlineNanos, Consumer<Boolean> done) {
        var _ = node.readBarrier(Duration.ofNanos(deadlineNanos), MountHost.Lane.CONTROL)
                .whenComplete((_, failure) -> inbox.addTask(() -> done.accept(failure == null)));
    }

    private static Outcome outcomeOf(@Nullable Throwable failure) {
        if (failure == null) {
            return Outcome.APPLIED;
        } else if (failure instanceof PayloadTooLargeException) {
            return Outcome.TOO_LARGE;
        }
        return failure instanceof StorageLowException ? Outcome.DISK_LOW : Outcome.UNKNOWN;
    }

    @Override
    public String nameSettings(String message) {
        return node.nameSettings(message);
    }
}
