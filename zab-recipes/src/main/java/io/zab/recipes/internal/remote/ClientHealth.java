package io.zab.recipes.internal.remote;

import org.jspecify.annotations.Nullable;

/**
 * The state of a client's connection.
 *
 * @param server the address of its server; null while it has none
 * @param problem why it is not ready; null if a server has recently confirmed a quorum
 * @param refused whether a server has refused its token or settings. It keeps trying
 * @param wrongCluster whether the servers belong to a cluster that is behind the one that it has used
 * @param attachments how often it has attached to a server
 * @param answering whether it is attached, and its server passes barriers
 * @param standby whether another server has welcomed its standby link
 */
public record ClientHealth(
        @Nullable String server,
        @Nullable String problem,
        boolean refused,
        boolean wrongCluster,
        long attachments,
        boolean answering,
        boolean standby) {
    public boolean isReady() {
        return problem == null;
    }
}
