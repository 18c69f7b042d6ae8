package io.zab.testkit.internal.model;

import io.zab.PeerId;
import io.zab.message.Message;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks when a process last received a session message from each peer. Times are in protocol time, which follows the
 * clock but counts a pause of the process as at most one heartbeat interval.
 */
public final class Hearing {
    private long[] heard;
    private final int self;
    private final long heartbeat;
    private final long silenceMax;
    private long now;
    private long clock;

    /** When this process was first found to lead without a majority, or -1 if it had one. */
    private long withoutMajoritySince = -1;

    /** Creates the tracker for a new process that has heard from no peer. Peers are numbered from 1 to {@code size}. */
    public Hearing(int self, int size, long heartbeatNanos, long leaderTimeoutNanos, long clockNanos) {
        this.self = self;
        heard = new long[Math.max(self, size) + 1];
        heartbeat = heartbeatNanos;
        // A leader checks for silent followers only ten times per heartbeat interval.
        silenceMax = leaderTimeoutNanos + heartbeatNanos / 10;
        now = 2 * silenceMax;
        clock = clockNanos;
    }

    /** Advances the time at the start of a round. */
    public void round(long clockNanos) {
        now += Math.max(0, Math.min(clockNanos - clock, heartbeat));
        clock = clockNanos;
    }

    /** Records a received message. Link-level messages such as pings do not count. */
    public void heard(PeerId from, Message message) {
        if (message instanceof Message.InSession || message instanceof Message.FollowerInfo) {
            if (from.value() >= heard.length) {
                heard = Arrays.copyOf(heard, from.value() + 1);
            }
            heard[from.value()] = now;
        }
    }

    /**
     * Records whether this leader has heard a majority, and returns whether it must have noticed that it has not. A configuration that
     * adds a silent voter ends the majority at once, and the leader notices that only in its next check.
     */
    public boolean mustHaveSteppedDown(boolean heardMajority) {
        if (heardMajority || withoutMajoritySince < 0) {
            withoutMajoritySince = heardMajority ? -1 : now;
            return false;
        }
        return now - withoutMajoritySince > heartbeat / 10;
    }

    /** Returns the number of peers heard from within the leader timeout, including this one. */
    public int lately() {
        return peersHeardLately().size();
    }

    /** Returns the peers heard from within the leader timeout, including this one. */
    public Set<PeerId> peersHeardLately() {
        Set<PeerId> peers = new TreeSet<>();
        for (int peer = 1; peer < heard.length; peer++) {
            if (peer == self || now - heard[peer] <= silenceMax) {
                peers.add(PeerId.of(peer));
            }
        }
        return peers;
    }
}
