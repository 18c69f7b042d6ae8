package io.zab.runtime.status;

import io.zab.PeerId;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Names the node that sets the leader's pace, at most once a minute. Confined to the protocol thread. */
public final class SlowNodeLog {
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Consumer<String> warnings;
    private boolean hasWarned;
    private long warnedAt;

    public SlowNodeLog(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    public void update(@Nullable PeerId paceSetter, long now) {
        if (paceSetter == null || (hasWarned && now - warnedAt < REPEAT_NANOS)) {
            return;
        }
        hasWarned = true;
        warnedAt = now;
        warnings.accept(
                "peer " + paceSetter + " has set the pace of all writes for 10 s, because it receives the log most"
                        + " slowly and zab.wait-for-slow-nodes is on. That is normal if an import fills this node's link. Otherwise"
                        + " check that peer's link, disk and CPU");
    }
}
