package io.zab.runtime;

import io.zab.NodeListener;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StateMachine;
import io.zab.Timeouts;
import io.zab.message.BootId;
import io.zab.message.FormationId;
import io.zab.protocol.IdentitySettings;
import io.zab.protocol.PayloadLimit;
import io.zab.protocol.PeerSettings;
import io.zab.runtime.admission.MemoryBudget;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.resize.EditPolicy;
import io.zab.storage.Disk;
import io.zab.transport.Transport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The builder's validated settings.
 *
 * @param storage the {@code io.zab.storage.Disk}, typed loosely so that the API does not depend on that interface
 * @param callbackExecutor the application's executor, or null to use a thread of the node
 * @param level the feature level, 1 or 2
 * @param idIsRandom whether {@code self} was chosen at random, so that the data directory's id takes precedence
 * @param holdUpgrades null if the application has not chosen
 */
public record NodeConfig(
        String cluster,
        PeerId self,
        SortedMap<PeerId, PeerAddress> addresses,
        AutoCloseable storage,
        Transport transport,
        @Nullable StateMachine stateMachine,
        int priority,
        Timeouts timeouts,
        Duration syncTimeout,
        Duration proposeTimeout,
        Payload payload,
        MemoryBudget memory,
        Admission admission,
        Snapshots snapshots,
        long segmentBytes,
        long diskReserveBytes,
        @Nullable Executor callbackExecutor,
        NodeListener listener,
        List<MountSpec> mounts,
        int level,
        boolean idIsRandom,
        @Nullable Boolean holdUpgrades,
        boolean transferOnPoorLinks,
        boolean waitForSlowNodes,
        Identity identity) {
    static final int OBSERVER_ID_MIN = 32_768;
    private static final Duration DISCOVERY = Duration.ofSeconds(1);
    private static final Duration SYNC = Duration.ofSeconds(1);
    private static final Duration FINALIZE_WAIT = Duration.ofMillis(25);
    private static final Duration DISK_STALL = Duration.ofSeconds(1);
    private static final Duration HAND_OVER = Duration.ofMillis(300);
    private static final int LINK_TIMEOUT_HEARTBEATS = 5;
    /**
     * The bandwidth assumed when sizing timeouts for the largest payload: 32 Mbit/s, or 8 Mbit/s after retries have
     * extended them.
     */
    private static final int BYTES_PER_MILLI = 4_000;

    /** The builder's form of {@link IdentitySettings}, so that the API does not depend on the protocol. */
    public record Identity(
            boolean joinOnly,
            @Nullable UUID clusterId,
            Duration bootstrapWait,
            EditPolicy edits,
            Supplier<@Nullable String> joinOnlyReason) {
        public Identity(boolean joinOnly, @Nullable UUID clusterId, Duration bootstrapWait) {
            this(joinOnly, clusterId, bootstrapWait, EditPolicy.IGNORE, () -> null);
        }

        IdentitySettings settings() {
            return new IdentitySettings(joinOnly, clusterId == null ? null : new FormationId(clusterId), bootstrapWait);
        }
    }

    /**
     * The settings for the payload limit.
     *
     * @param sized the payload size that buffers and timeouts allow for
     * @param requested the limit that this node asks its cluster for, or 0
     * @param ownMax the most that this node proposes, whatever the cluster allows
     */
    public record Payload(int sized, int requested, int ownMax) {
        public static final int BYTES_MAX = PayloadLimit.BYTES_MAX;

        public static Payload exactly(int bytes) {
            return new Payload(bytes, bytes, bytes);
        }
    }

    public record Admission(
            int requestsMax, long bytesMax, boolean waitForRoom, boolean rejectEarly, int pacingWindow) {}

    /** @param isExact whether the application has set the interval */
    public record Snapshots(long transactions, long logBytes, boolean isExact, boolean checkpoints) {}

    Disk disk() {
        return (Disk) storage;
    }

    int payloadBytesMax() {
        return payload.sized();
    }

    /** Chooses an observer's id at random. */
    public static PeerId drawObserverId(Set<PeerId> listed) {
        SecureRandom random = new SecureRandom();
        while (true) {
            PeerId id = PeerId.of(random.nextInt(OBSERVER_ID_MIN, PeerId.MAX + 1));
            if (!listed.contains(id)) {
                return id;
            }
        }
    }

    NodeConfig withSelf(PeerId id) {
        return copy(id, payload, memory);
    }

    /** Returns settings whose buffers and timeouts also allow for the given payload limit. */
    NodeConfig sizedFor(int limit) {
        return limit <= payload.sized()
                ? this
                : copy(self, new Payload(limit, payload.requested(), payload.ownMax()), memory.refit(limit));
    }

    private NodeConfig copy(PeerId id, Payload sizes, MemoryBudget budget) {
        MemoryBudget.Outstanding given = new MemoryBudget.Outstanding(admission.requestsMax, admission.bytesMax);
        MemoryBudget.Outstanding outstanding = given.equals(memory.outstanding()) ? budget.outstanding() : given;
        return new NodeConfig(
                cluster,
                id,
                addresses,
                storage,
                transport,
                stateMachine,
                priority,
                timeouts,
                syncTimeout,
                proposeTimeout,
                sizes,
                budget,
                new Admission(
                        outstanding.requests(),
                        outstanding.bytes(),
                        admission.waitForRoom,
                        admission.rejectEarly,
                        admission.pacingWindow),
                snapshots,
                segmentBytes,
                diskReserveBytes,
                callbackExecutor,
                listener,
                mounts,
                level,
                idIsRandom,
                holdUpgrades,
                transferOnPoorLinks,
                waitForSlowNodes,
                identity);
    }

    PeerSettings peerSettings(BootId boot) {
        return new PeerSettings(
                self,
                Collections.unmodifiableSortedSet(new TreeSet<>(addresses.keySet())),
                priority,
                boot,
                payloadBytesMax(),
                timings(),
                memory.limits(),
                level,
                identity.settings());
    }

    private PeerSettings.Timings timings() {
        Duration heartbeat = timeouts.heartbeat();
        Duration follower = timeouts.followerTimeout();
        Duration step = longer(follower, Duration.ofMillis(payloadBytesMax() / BYTES_PER_MILLI));
        return new PeerSettings.Timings(
                heartbeat,
                follower,
                timeouts.leaderTimeout(),
                heartbeat.multipliedBy(LINK_TIMEOUT_HEARTBEATS),
                longer(DISCOVERY, step),
                longer(syncTimeout, longer(SYNC, step)),
                FINALIZE_WAIT,
                longer(DISK_STALL, follower),
                longer(HAND_OVER, heartbeat.multipliedBy(3)));
    }

    private static Duration longer(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }
}
