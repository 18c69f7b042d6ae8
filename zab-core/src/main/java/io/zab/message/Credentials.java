package io.zab.message;

import io.zab.PeerId;
import io.zab.Zxid;
import java.util.Comparator;

/**
 * A candidate's rank in an election; the greater one wins.
 *
 * <p>Credentials compare by last zxid, then priority, then peer id, so priority never beats a newer history. The zxid
 * includes the current epoch, because the epoch record is part of the log.
 *
 * @param last the candidate's last durable zxid
 * @param priority the configured priority, 0 by default; it is lower while the state machine is restoring, stalled or behind
 * @param peer the candidate
 */
public record Credentials(Zxid last, int priority, PeerId peer) implements Comparable<Credentials> {
    private static final Comparator<Credentials> ORDER = Comparator.comparing(Credentials::last)
            .thenComparingInt(Credentials::priority)
            .thenComparing(Credentials::peer);

    @Override
    public int compareTo(Credentials other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return "(" + last + ",priority " + priority + ",peer " + peer + ")";
    }
}
