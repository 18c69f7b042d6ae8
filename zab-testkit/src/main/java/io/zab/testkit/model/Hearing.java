package io.zab.testkit.model;

import io.zab.PeerId;
import io.zab.message.Message;

/**
 * Tracks when a process last received a session message from each peer. Times are in protocol time, which follows the
 * clock but counts a pause of the process as at most one heartbeat interval.
 */
public final class Hearing {
    private final long[] heard;
    private final int self;
    private final long heartbeat;
    private final long silenceMax;
    private long now;
    private long clock;

    /** Creates the tracker for a new process that has heard from no peer. Peers are numbered from 1 to {@code size}. */
    public Hearing(int self, int size, long heartbeatNanos, long leaderTimeoutNanos, long clockNanos) {
        this.self = self;
        heard = new long[size + 1];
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
            heard[from.value()] = now;
        }
    }

    /** Returns the number of peers heard from within the leader timeout, including this one. */
    public int lately() {
        int count = 0;
        for (int peer = 1; peer < heard.length; peer++) {
            count += peer == self || now - heard[peer] <= silenceMax ? 1 : 0;
        }
        return count;
    }
}
