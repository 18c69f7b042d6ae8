package io.zab.protocol;

import io.zab.message.FormationId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings that keep a peer from starting or joining the wrong cluster (rule B11).
 *
 * @param joinOnly whether an empty peer takes no part in a bootstrap
 * @param pinned the only cluster identity that this peer may have, or null; it implies {@code joinOnly}
 * @param bootstrapWait how long the members of an existing cluster need to connect to a peer that has just started
 */
public record IdentitySettings(boolean joinOnly, @Nullable FormationId pinned, Duration bootstrapWait) {
    /** A peer that bootstraps at once. */
    public static final IdentitySettings NONE = new IdentitySettings(false, null, Duration.ZERO);
}
