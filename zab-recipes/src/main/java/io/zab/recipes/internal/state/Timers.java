package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.Zxid;
import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.Tick;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * The cluster clock and its timers. Cluster time, in nanoseconds, advances only through the leader's ticks.
 *
 * <p>A new timer has only a delay. The first tick from a leader that had applied the timer's record sets its deadline,
 * and the first tick at or past the deadline fires it. Cluster time never outruns the fastest node clock, so no timer
 * fires early.
 */
public final class Timers extends RecipeState<Tick> {
    private static final long UNSET = -1;
    /** Keeps {@code time + delay} from overflowing. */
    private static final long TIME_MAX = Long.MAX_VALUE / 2;
    /** The {@code seen} of a tick whose time is behind its leader's clock. No timer is created at this zxid. */
    private static final long HELD_BACK = 0;

    private record Key(int part, long id) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return part != other.part ? Integer.compare(part, other.part) : Long.compare(id, other.id);
        }
    }

    private record Timer(long createdAt, long delay, long deadline) {}

    private record Slot(long position, Key key) {
        static final Comparator<Slot> ORDER =
                Comparator.comparingLong(Slot::position).thenComparing(Slot::key);
    }

    private final Table<Key, Timer> timers =
            new Table<>(Codec.records(Key.class), Codec.records(Timer.class), (_, _) -> Charges.TIMER_BYTES);
    /** One row at most: the zxid of the last tick, and its time. */
    private final Table<Long, Long> clock = new Table<>(Codec.longs(), Codec.longs(), (_, _) -> 0);

    /** By the zxid that created them. */
    private final TreeSet<Slot> unstarted = new TreeSet<>(Slot.ORDER);
    /** By deadline. */
    private final TreeSet<Slot> running = new TreeSet<>(Slot.ORDER);

    private boolean heldBack;

    Timers(ReplicatedState state) {
        super(state, Tick.class);
    }

    /** Starts a timer, or replaces the one with this id. */
    public void start(RecipeState<?> part, long id, long delayNanos) {
        cancel(part, id);
        put(new Key(part.code(), id), new Timer(state.zxid(), delayNanos, UNSET));
    }

    public void cancel(RecipeState<?> part, long id) {
        remove(new Key(part.code(), id));
    }

    private void put(Key key, Timer timer) {
        timers.put(key, timer);
        index(key, timer);
    }

    private void index(Key key, Timer timer) {
        (timer.deadline() == UNSET ? unstarted : running).add(slot(key, timer));
    }

    private void remove(Key key) {
        Timer timer = timers.remove(key);
        if (timer != null) {
            (timer.deadline() == UNSET ? unstarted : running).remove(slot(key, timer));
        }
    }

    private static Slot slot(Key key, Timer timer) {
        return new Slot(timer.deadline() == UNSET ? timer.createdAt() : timer.deadline(), key);
    }

    @Override
    protected Result apply(Tick tick) {
        // The core resends requests to later leaders, whose clocks have another base.
        if (tick.epoch() != new Zxid(state.zxid()).epoch()) {
            return Result.FALSE;
        }
        long time = Math.max(time(), Math.min(tick.time(), TIME_MAX));
        clock.remove(lastTick());
        clock.put(state.zxid(), time);
        heldBack = tick.seen() == HELD_BACK;
        while (!unstarted.isEmpty() && unstarted.first().position() <= tick.seen()) {
            Key key = unstarted.first().key();
            Timer timer = timers.require(key);
            remove(key);
            put(key, new Timer(timer.createdAt(), timer.delay(), time + timer.delay()));
        }
        while (!running.isEmpty() && running.first().position() <= time) {
            Key key = running.first().key();
            remove(key);
            state.part(key.part()).onTimer(key.id());
        }
        return Result.TRUE;
    }

    /**
     * Returns the tick for a leader whose clock shows this cluster time. The tick starts and fires at most {@code
     * limit} timers each, unless more were created by one record or have one deadline.
     */
    public Tick nextTick(long epoch, long time, int limit) {
        long fireThrough = cut(running, time, limit);
        // A timer that started at a time that is held back would fire early.
        return fireThrough < time
                ? new Tick(epoch, fireThrough, HELD_BACK)
                : new Tick(epoch, time, cut(unstarted, state.zxid(), limit));
    }

    /** Lowers the position until at most {@code limit} slots are at or before it, but not below the first slot. */
    private static long cut(TreeSet<Slot> slots, long position, int limit) {
        int count = 0;
        for (Slot slot : slots) {
            if (slot.position() > position) {
                break;
            }
            if (++count > limit) {
                return Math.max(slots.first().position(), slot.position() - 1);
            }
        }
        return position;
    }

    /** Returns whether the time of the last tick was held back; false after a restore. */
    public boolean wasHeldBack() {
        return heldBack;
    }

    /** Returns the time of the last tick. */
    public long time() {
        PersistentMap.Node<Long, Long> last = clock.rows().first();
        return last == null ? 0 : last.value();
    }

    /** Returns the zxid of the last tick; 0 if there was none. */
    public long lastTick() {
        PersistentMap.Node<Long, Long> last = clock.rows().first();
        return last == null ? 0 : last.key();
    }

    /**
     * Returns the cluster time from which a tick would start or fire a timer; {@link Long#MAX_VALUE} without timers.
     */
    public long nextDue() {
        return !unstarted.isEmpty()
                ? 0
                : running.isEmpty() ? Long.MAX_VALUE : running.first().position();
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(timers, clock);
    }

    @Override
    protected void reindex() {
        heldBack = false;
        unstarted.clear();
        running.clear();
        timers.rows().forEach(row -> index(row.key(), row.value()));
    }
}
