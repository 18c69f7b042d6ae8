package io.zab.http.internal.page;

import io.zab.Zxid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the page shows. Times are in milliseconds since 1970.
 *
 * @param cluster the cluster's name
 * @param self the node that serves the page, or null in the demo
 * @param now the server's time
 * @param summary the state of the cluster in a sentence or two
 * @param nodes the voters and the serving node, or all nodes of the demo, ordered by id
 * @param samples the points of the charts, oldest first
 * @param events the buttons that visitors pressed, oldest first
 * @param failover the last failover, or null if there has been none
 * @param recipes the locks, queues and work groups, or null if they are not known yet
 * @param zookeeper the node's ZooKeeper server, or null if it has none
 */
public record PageState(
        String cluster,
        @Nullable Integer self,
        long now,
        Summary summary,
        List<Card> nodes,
        List<TrafficHistory.Sample> samples,
        List<Event> events,
        FailoverHistory.@Nullable Failover failover,
        @Nullable Recipes recipes,
        @Nullable ZkReport zookeeper) {
    /** The colour of a summary. */
    public enum Tone {
        GOOD,
        WAITING,
        WARNING,
        BAD
    }

    /** A node's role if it is known; otherwise what is known about its connection or its process. */
    public enum Condition {
        LEADING,
        FOLLOWING,
        LOOKING,
        STOPPED,
        CONNECTED,
        UNREACHABLE,
        STARTING,
        RESTARTING,
        PAUSED,
        KILLED
    }

    /** The headline of the page. */
    public record Summary(Tone tone, String title, String detail) {}

    /** An action that a visitor applied to a node. */
    public record Event(long at, int node, String action) {}

    /**
     * One node.
     *
     * @param id the node's id
     * @param condition its role or state
     * @param epoch its epoch, 0 while it is looking, or null if unknown
     * @param lag its lag, or null if unknown
     * @param note an explanation; may be empty
     * @param url in the demo, the address of the node's own page
     * @param actions in the demo, the buttons that apply now
     */
    public record Card(
            int id,
            Condition condition,
            @Nullable Long epoch,
            @Nullable Lag lag,
            String note,
            @Nullable String url,
            List<String> actions) {
        /** Creates a card without controls. */
        public static Card of(int id, Condition condition, @Nullable Long epoch, @Nullable Lag lag, String note) {
            return new Card(id, condition, epoch, lag, note, null, List.of());
        }

        /** Returns this card with the demo's link and buttons. */
        public Card withControls(String ownPage, List<String> allowed) {
            return new Card(id, condition, epoch, lag, note, ownPage, allowed);
        }
    }

    /**
     * The distance between two log positions.
     *
     * @param records the number of records between them
     * @param atLeast whether the positions are in different epochs, so that only the later epoch could be counted
     */
    public record Lag(long records, boolean atLeast) {
        /** Returns how far {@code position} is behind {@code committed}. Both are zxid values. */
        public static Lag between(long position, long committed) {
            Zxid from = new Zxid(position);
            Zxid to = new Zxid(committed);
            if (!from.isBefore(to)) {
                return new Lag(0, false);
            }
            return from.epoch() == to.epoch()
                    ? new Lag(to.counter() - from.counter(), false)
                    : new Lag(to.counter() + 1, true);
        }
    }
}
