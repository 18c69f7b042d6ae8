package io.zab;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A change of a node's role.
 *
 * @param at the wall-clock time in this process; informational only
 * @param from the old role
 * @param to the new role
 * @param reason why the role changed
 * @param leader the new leader, which may be this node; the previous leader if the node starts looking or stops; null
 *     if there is none
 * @param epoch the epoch of the role that ends or begins, or 0 if that role has no epoch yet
 * @param last the last zxid in the log at the time of the change
 * @param detail additional human-readable text; may be empty
 */
public record RoleChange(
        Instant at,
        Role from,
        Role to,
        Reason reason,
        @Nullable PeerId leader,
        long epoch,
        Zxid last,
        String detail) {}
