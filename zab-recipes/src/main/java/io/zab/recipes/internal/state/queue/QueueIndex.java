package io.zab.recipes.internal.state.queue;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.state.WaitList;
import io.zab.recipes.queue.QueueStats;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** The index of one queue: what is delivered next, who is waiting, and how full it is. */
final class QueueIndex {
    private record Position(int priority, long id) {
        static final Comparator<Position> ORDER =
                Comparator.comparingInt(Position::priority).reversed().thenComparingLong(Position::id);
    }

    final WaitList waiters = new WaitList();

    /** The number of leased messages, by the id of the session that has them. */
    final Map<Long, Integer> leases = new HashMap<>();

    /** The part of the leases that is reported as ready; see {@link AheadTakes}. */
    private final Map<Long, Integer> aheadBySession = new HashMap<>();

    final TreeSet<Long> dead = new TreeSet<>();
    private final TreeSet<Position> ready = new TreeSet<>(Position.ORDER);
    private int delayed;
    private int leased;
    private int ahead;
    private long bytes;

    void add(long id, Message message) {
        bytes += message.value().length;
        switch (message.status()) {
            case DELAYED -> delayed++;
            case READY -> ready.add(new Position(message.priority(), id));
            case LEASED -> countLease(message, 1);
            case DEAD -> dead.add(id);
        }
    }

    void remove(long id, Message message) {
        bytes -= message.value().length;
        switch (message.status()) {
            case DELAYED -> delayed--;
            case READY -> ready.remove(new Position(message.priority(), id));
            case LEASED -> countLease(message, -1);
            case DEAD -> dead.remove(id);
        }
    }

    private void countLease(Message message, int change) {
        leased += change;
        leases.merge(message.taker().session(), change, (a, b) -> a + b == 0 ? null : a + b);
    }

    void countAhead(ClaimId take, int change) {
        ahead += change;
        aheadBySession.merge(take.session(), change, (a, b) -> a + b == 0 ? null : a + b);
    }

    /** Returns the leases without those that were taken ahead. */
    Map<Long, Integer> reportedLeases() {
        Map<Long, Integer> reported = new HashMap<>(leases);
        aheadBySession.forEach(
                (session, count) -> reported.merge(session, -count, (a, b) -> a + b == 0 ? null : a + b));
        return reported;
    }

    boolean hasReady() {
        return !ready.isEmpty();
    }

    long nextReady() {
        return ready.first().id();
    }

    int messages() {
        return delayed + ready.size() + leased + dead.size();
    }

    int delayed() {
        return delayed;
    }

    long bytes() {
        return bytes;
    }

    QueueStats stats() {
        return new QueueStats(delayed, ready.size() + ahead, leased - ahead, dead.size(), bytes);
    }
}
