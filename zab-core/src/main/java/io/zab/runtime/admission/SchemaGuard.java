package io.zab.runtime.admission;

import io.zab.VersionedSchema;
import io.zab.protocol.control.Control;
import io.zab.runtime.mount.MountSpec;
import io.zab.runtime.request.PendingProposal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a command out of the log if the migration of its version has failed. A node has at most one database. Confined to the protocol thread.
 *
 * <p>Invariant: a command passes only once this node knows the outcome of its version's migration. No later migration revokes a success.
 */
final class SchemaGuard {
    private final Control control;
    private @Nullable VersionedSchema schema;
    private int mount;
    private int ownVersion;

    SchemaGuard(List<MountSpec> mounts, Control control) {
        this.control = control;
        for (MountSpec each : mounts) {
            if (each.machine() instanceof VersionedSchema versioned) {
                schema = versioned;
                mount = each.id();
                ownVersion = each.version();
            }
        }
    }

    /** Returns whether the version is active, but its migration has not ended on this node. */
    boolean isMigrating(PendingProposal<?> proposal) {
        if (schema == null || proposal.mount() != mount) {
            return false;
        }
        int needed = refusal(proposal) == null ? proposal.since() : control.activeVersion(mount);
        return !schema.hasMigrated(needed) && control.activeVersion(mount) >= needed;
    }

    /** Returns whether the command would be refused, but this release has a later version that may correct the failure. */
    boolean mayBeCorrected(PendingProposal<?> proposal) {
        return schema != null && refusal(proposal) != null && !schema.hasMigrated(ownVersion);
    }

    @Nullable
    String refusal(PendingProposal<?> proposal) {
        return schema == null || proposal.mount() != mount ? null : schema.migrationFailure(proposal.since());
    }
}
