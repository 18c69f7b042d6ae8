package io.zab.record.state;

import java.util.ArrayList;
import java.util.List;

/**
 * A node's latest run of winning commands, each of which saw the writes of the one before.
 *
 * @param lastId the id of the latest
 * @param revisions those of the latest {@value #LENGTH_MAX} commands
 */
public record Chain(long lastId, List<Long> revisions) {
    /** The most commands that a node may have in flight. One that builds on more can lose needlessly. */
    public static final int LENGTH_MAX = 16;

    static final Chain NONE = new Chain(0, List.of());

    boolean includes(long revision) {
        return revisions.contains(revision);
    }

    Chain extend(long id, long revision) {
        List<Long> kept = new ArrayList<>(revisions.subList(revisions.size() < LENGTH_MAX ? 0 : 1, revisions.size()));
        kept.add(revision);
        return new Chain(id, kept);
    }
}
