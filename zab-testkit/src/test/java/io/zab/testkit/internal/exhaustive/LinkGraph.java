package io.zab.testkit.internal.exhaustive;

import java.util.ArrayList;
import java.util.List;

/**
 * A directed connectivity graph.
 *
 * @param size the number of peers, numbered from 1
 * @param edges one bit for each ordered pair
 */
record LinkGraph(int size, long edges) {
    /** Returns all graphs with only two-way links. */
    static List<LinkGraph> twoWay(int size) {
        List<LinkGraph> all = new ArrayList<>();
        int pairs = size * (size - 1) / 2;
        for (int bits = 0; bits < 1 << pairs; bits++) {
            long edges = 0;
            int pair = 0;
            for (int a = 1; a <= size; a++) {
                for (int b = a + 1; b <= size; b++, pair++) {
                    if ((bits >> pair & 1) != 0) {
                        edges |= bit(a, b) | bit(b, a);
                    }
                }
            }
            all.add(new LinkGraph(size, edges));
        }
        return all;
    }

    /** Returns all graphs, including those with one-way links. */
    static List<LinkGraph> oneWay(int size) {
        List<LinkGraph> all = new ArrayList<>();
        int pairs = size * (size - 1) / 2;
        for (int code = 0; code < 1 << 2 * pairs; code++) {
            long edges = 0;
            int pair = 0;
            for (int a = 1; a <= size; a++) {
                for (int b = a + 1; b <= size; b++, pair++) {
                    edges |= (code >> 2 * pair & 1) != 0 ? bit(a, b) : 0;
                    edges |= (code >> 2 * pair & 2) != 0 ? bit(b, a) : 0;
                }
            }
            all.add(new LinkGraph(size, edges));
        }
        return all;
    }

    private static long bit(int a, int b) {
        return 1L << 8 * (a - 1) + b - 1;
    }

    /** Whether messages from a reach b. */
    boolean carries(int a, int b) {
        return (edges & bit(a, b)) != 0;
    }

    boolean isTwoWay(int a, int b) {
        return carries(a, b) && carries(b, a);
    }

    /** Whether the peer is connected both ways to a quorum, counting itself. */
    boolean reachesQuorum(int peer) {
        int touch = 1;
        for (int other = 1; other <= size; other++) {
            touch += other != peer && isTwoWay(peer, other) ? 1 : 0;
        }
        return touch > size / 2;
    }

    boolean anyReachesQuorum() {
        for (int peer = 1; peer <= size; peer++) {
            if (reachesQuorum(peer)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("of " + size + ":");
        for (int a = 1; a <= size; a++) {
            for (int b = a + 1; b <= size; b++) {
                if (isTwoWay(a, b)) {
                    text.append(" ").append(a).append("-").append(b);
                } else if (carries(a, b)) {
                    text.append(" ").append(a).append(">").append(b);
                } else if (carries(b, a)) {
                    text.append(" ").append(b).append(">").append(a);
                }
            }
        }
        return text.toString();
    }
}
