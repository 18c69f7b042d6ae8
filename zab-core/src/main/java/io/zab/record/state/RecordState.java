package io.zab.record.state;

import io.zab.collect.PersistentMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One version of a replicated record. Immutable.
 *
 * <p><b>Invariant:</b> a command wins only if each of its reads would give the same at its position in the log. The log's order
 * is therefore a serial order of the winning commands' functions, and each takes effect between its call and its answer.
 *
 * @param revision the number of commands that have won
 * @param tables by the position of their component. It ends with the last that was written, and is never modified
 * @param chains by node
 */
public record RecordState(long revision, List<Table> tables, PersistentMap<Integer, Chain> chains, Turns turns) {
    public static final RecordState EMPTY = new RecordState(0, List.of(), PersistentMap.empty(), Turns.NONE);

    /** A command's result and the state after it. */
    public record Applied(Decision decision, RecordState state) {
        public Verdict verdict() {
            return decision.verdict();
        }
    }

    /** A map that this release does not know is empty too, so all releases give a command the same verdict. */
    public Table table(int map) {
        return map < tables.size() ? tables.get(map) : Table.EMPTY;
    }

    public long heapBytes() {
        long bytes = 0;
        for (Table table : tables) {
            bytes += table.heapBytes();
        }
        return bytes;
    }

    /** Returns whether the reads of these parts would give the same now as at the revision {@code base}. */
    public boolean isCurrent(List<Part> parts, long base) {
        return staleMap(parts, base, Chain.NONE, null) < 0;
    }

    /** Like {@link #isCurrent(List, long)}, for parts that also saw the writes of this chain, and those on top of this state. */
    public boolean isCurrent(List<Part> parts, long base, Chain own, Unapplied unapplied) {
        return staleMap(parts, base, own, unapplied) < 0;
    }

    /** Returns the first map whose reads would give something else, or -1. */
    private int staleMap(List<Part> parts, long base, Chain own, @Nullable Unapplied unapplied) {
        for (Part part : parts) {
            if (!table(part.map()).isCurrent(part, base, own, unapplied)) {
                return part.map();
            }
        }
        return -1;
    }

    /** Returns the chain that a command would continue, or null if the command that it builds on has not won. */
    public @Nullable Chain chainOf(Patch patch, int proposer) {
        Chain own = patch.chained() ? chains.get(proposer) : Chain.NONE;
        return own == null || (patch.chained() && own.lastId() != patch.id() - 1) ? null : own;
    }

    /** @param nowMillis the leader's time of the command */
    public Applied apply(Patch patch, int proposer, long nowMillis) {
        if (patch.renews()) {
            return new Applied(Decision.RENEWED, withTurns(turns.renew(proposer, nowMillis)));
        }
        Chain own = chainOf(patch, proposer);
        if (own == null) {
            return new Applied(Decision.ORPHANED, this);
        }
        Turns queue = turns.expire(proposer, nowMillis);
        int reserved = queue.reservedMap(proposer, patch);
        boolean blocked = reserved >= 0;
        int lostAt = blocked ? reserved : staleMap(patch.parts(), patch.base(), own, null);
        if (lostAt >= 0) {
            return new Applied(
                    new Decision(blocked ? Verdict.BLOCKED : Verdict.STALE, lostAt),
                    withTurns(queue.withLoser(proposer, patch, !blocked, nowMillis)));
        }
        long next = revision + 1;
        return new Applied(
                Decision.WON,
                new RecordState(
                        next,
                        write(patch, next, own),
                        chains.put(proposer, own.extend(patch.id(), next)),
                        queue.without(proposer, nowMillis)));
    }

    private RecordState withTurns(Turns queue) {
        return new RecordState(revision, tables, chains, queue);
    }

    private List<Table> write(Patch patch, long next, Chain own) {
        List<Table> written = new ArrayList<>(tables);
        for (Part part : patch.parts()) {
            if (part.writes()) {
                while (written.size() <= part.map()) {
                    written.add(Table.EMPTY);
                }
                written.set(part.map(), written.get(part.map()).write(part, next, own));
            }
        }
        return written;
    }
}
