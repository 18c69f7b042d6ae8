package io.zab.protocol.control;

import io.zab.PeerId;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one process of a node was started with.
 *
 * @param listed the ids in its peer list; it listens, and may vote, only if it is among them
 * @param followsList whether an edit of the list changes the voters
 * @param requestedPayloadBytes the payload limit that it asks for, or 0
 * @param reconnectNanos how long a running observer may take to connect to this process
 * @param holdUpgrades whether it holds all upgrades back or none; null to hold those that may lock observers out
 * @param followersMax how many nodes it can lead with the payload limit that it asks for
 */
public record ControlSettings(
        PeerId self,
        Set<PeerId> listed,
        boolean followsList,
        int level,
        List<Mounted> mounts,
        int requestedPayloadBytes,
        long reconnectNanos,
        @Nullable Boolean holdUpgrades,
        int followersMax) {
    /** The version of a mount that the node runs, and the highest one that becomes active without a request. */
    public record Mounted(MountVersion own, MountVersion automatic, boolean isRecord) {
        static final Mounted RECORD_FORMAT = new Mounted(MountVersion.RECORD_FORMAT, MountVersion.RECORD_FORMAT);

        public Mounted(MountVersion own, MountVersion automatic) {
            this(own, automatic, false);
        }

        /** Whether it is one of zab's own mounts, whose version rises with the library. */
        boolean isZabs() {
            return own.id() > MountVersion.APPLICATION_ID_MAX;
        }

        public boolean needsRequest() {
            return automatic.version() < own.version();
        }
    }

    /** Returns all that this node wants to activate. Without a record, it has no use for the records' format. */
    List<Mounted> activatable() {
        return mounts.stream().anyMatch(Mounted::isRecord)
                ? Stream.concat(mounts.stream(), Stream.of(Mounted.RECORD_FORMAT))
                        .toList()
                : mounts;
    }

    boolean listens() {
        return listed.contains(self);
    }
}
