package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskStallChecksTest {
    private final StallChecks disk = new StallChecks(
            new ApplyProgress(), Duration.ofSeconds(3), Duration.ofSeconds(1), Duration.ofSeconds(1), (_, _) -> {});

    /** The status of a ready follower with the given last and durable counters. */
    private static PeerStatus follower(long last, long durable) {
        Zxid end = Zxid.of(1, last);
        Zxid written = Zxid.of(1, durable);
        PeerId leader = PeerId.of(2);
        return new PeerStatus(
                Role.FOLLOWING,
                leader,
                1,
                true,
                1,
                end,
                written,
                written,
                written,
                true,
                true,
                true,
                null,
                0,
                0,
                List.of(),
                null,
                PeerMembers.UNKNOWN);
    }

    private PeerStatus after(long seconds, PeerStatus status) {
        return disk.check(status, seconds * 1_000_000_000);
    }

    @Test
    void stalledDiskMakesNodeUnreadyUntilItProgresses() {
        assertThat(after(0, follower(7, 5)).ready()).isTrue();
        for (int second = 1; second < 5; second++) {
            assertThat(after(second, follower(8, 5)).ready()).isTrue();
        }

        PeerStatus silent = after(5, follower(9, 5));
        assertThat(silent.ready()).isFalse();
        assertThat(silent.notReadyReason()).contains("disk stalled: no pending write completed in 5 s");

        assertThat(after(6, follower(9, 6)).ready()).isTrue();
    }

    @Test
    void idleDiskIsNotStalled() {
        assertThat(after(0, follower(5, 5)).ready()).isTrue();
        assertThat(after(100, follower(5, 5)).ready()).isTrue();
        assertThat(after(101, follower(6, 5)).ready()).isTrue();
    }

    /** After a pause, the node may not yet have seen the writes that completed meanwhile. */
    @Test
    void processPauseIsNotADiskStall() {
        assertThat(after(0, follower(7, 5)).ready()).isTrue();
        assertThat(after(100, follower(7, 5)).ready()).isTrue();
    }

    @Test
    void slowDiskIsNotStalled() {
        for (long second = 0; second < 100; second++) {
            assertThat(after(second, follower(1000, second / 4)).ready()).isTrue();
        }
    }
}
