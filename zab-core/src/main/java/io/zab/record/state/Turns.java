package io.zab.record.state;

import java.util.ArrayList;
import java.util.List;

/**
 * The queue of the nodes whose last command has lost. No node may write what one ahead of it has read, so the first one wins
 * its next attempt, however slow or distant it is.
 *
 * <p>The first node loses its place after its turn unless it renews that, in case it has died. Only fairness depends on that clock.
 *
 * @param losers never modified
 * @param startMillis the leader's time at which the first node's turn began
 */
public record Turns(List<Loser> losers, long startMillis) {
    static final Turns NONE = new Turns(List.of(), 0);

    /** A function can read other keys in each run, so a node that keeps losing reserves everything. */
    private static final int LOSSES_MAX = 3;

    /** @param losses how many of its commands were stale since it joined the queue */
    record Loser(int node, int losses, int turnMillis, Reservation reservation) {
        boolean reservesAll() {
            return losses >= LOSSES_MAX;
        }

        boolean blocks(Part part) {
            return reservesAll() ? part.writes() : reservation.isWrittenBy(part);
        }
    }

    public boolean contains(int node) {
        return placeOf(node) < losers.size();
    }

    public boolean isFirst(int node) {
        return !losers.isEmpty() && losers.getFirst().node() == node;
    }

    /** Returns the length of the first node's turn. */
    public int turnMillis() {
        return losers.getFirst().turnMillis();
    }

    /** Returns whether this node is in the queue, behind one that could make its next attempt lose. */
    public boolean mustWait(int node) {
        int place = placeOf(node);
        if (place == losers.size()) {
            return false;
        }
        Loser own = losers.get(place);
        return losers.subList(0, place).stream()
                .anyMatch(ahead -> own.reservesAll()
                        || ahead.reservesAll()
                        || ahead.reservation().overlaps(own.reservation()));
    }

    /** Returns the size of the queue for a node that is not in it. */
    private int placeOf(int node) {
        int place = 0;
        while (place < losers.size() && losers.get(place).node() != node) {
            place++;
        }
        return place;
    }

    /** Ends a turn that is over when this node's command arrives. If the clock has gone back, the turn begins again. */
    Turns expire(int proposer, long nowMillis) {
        if (losers.isEmpty()) {
            return this;
        } else if (nowMillis < startMillis) {
            return new Turns(losers, nowMillis);
        }
        int first = losers.getFirst().node();
        return first != proposer && nowMillis - startMillis >= turnMillis() ? without(first, nowMillis) : this;
    }

    /** Restarts the turn of a node that has it. */
    Turns renew(int node, long nowMillis) {
        return isFirst(node) ? new Turns(losers, nowMillis) : this;
    }

    /** Returns a map in which the command writes what a node ahead of its proposer has reserved, or -1. */
    int reservedMap(int proposer, Patch patch) {
        int place = placeOf(proposer);
        for (int ahead = 0; ahead < place; ahead++) {
            for (Part part : patch.parts()) {
                if (losers.get(ahead).blocks(part)) {
                    return part.map();
                }
            }
        }
        return -1;
    }

    Turns without(int node, long nowMillis) {
        int place = placeOf(node);
        if (place == losers.size()) {
            return this;
        }
        List<Loser> rest = new ArrayList<>(losers);
        rest.remove(place);
        return rest.isEmpty() ? NONE : new Turns(rest, place == 0 ? nowMillis : startMillis);
    }

    /** Adds a node at the end, or renews its reservation in its place. */
    Turns withLoser(int node, Patch patch, boolean stale, long nowMillis) {
        int place = placeOf(node);
        List<Loser> next = new ArrayList<>(losers);
        int losses = (place < next.size() ? next.remove(place).losses() : 0) + (stale ? 1 : 0);
        next.add(place, new Loser(node, losses, patch.turnMillis(), Reservation.of(patch.parts())));
        return new Turns(next, place == 0 ? nowMillis : startMillis);
    }
}
