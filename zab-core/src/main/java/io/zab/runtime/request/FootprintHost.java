package io.zab.runtime.request;

import io.zab.MountHost;
import io.zab.ZabException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets zab's own mounts propose commands that pass a low disk. Every {@link MountHost} of a node implements it. */
public interface FootprintHost {
    /**
     * Like {@link MountHost#propose}.
     *
     * @param footprint is called only while a disk has a problem, on the caller's or the protocol's thread. It must not
     *     block or throw.
     */
    CompletableFuture<@Nullable Object> propose(
            byte[] command, int since, Duration deadline, MountHost.Lane lane, Supplier<Footprint> footprint);

    /** Returns the exception with which this node's own disk now refuses {@link Footprint#GROWTH}, or null. */
    @Nullable
    ZabException refuseGrowth();
}
