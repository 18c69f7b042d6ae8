package io.zab.protocol;

import io.zab.PeerId;
import io.zab.message.ClusterClaim;
import io.zab.message.FormationId;
import io.zab.message.StorageId;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * A node that has this peer's cluster name, but to which the transport made no link because of its cluster identity.
 *
 * @param listed the peers in that node's settings
 * @param claim its state, or null if it did not report any
 */
public record ForeignNode(
        PeerId peer,
        StorageId storage,
        FormationId clusterId,
        SortedSet<PeerId> listed,
        @Nullable ClusterClaim claim) {}
