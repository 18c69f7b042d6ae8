package io.zab.protocol.leader;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.DoubleSupplier;

/**
 * A queueing model of callers, a leader and the disk of its quorum, in virtual milliseconds. The disk syncs all that has
 * queued during its last sync.
 */
final class CommitModel {
    private static final double END = 30_000;

    private record Event(double at, long number, Runnable action) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingDouble(Event::at).thenComparingLong(Event::number));
    private final Random random = new Random(1);
    private final GroupCommit group = new GroupCommit();
    private final ArrayDeque<Runnable> answers = new ArrayDeque<>();
    private final double sync;
    private final double roundTrip;
    private final boolean waits;
    private double now;
    private long eventCount;
    private long timers;
    private int waiting;
    private boolean hasForwarded;
    private int unsynced;
    private boolean syncing;
    private double latencySum;
    private int completed;

    CommitModel(double sync, double roundTrip, boolean waits) {
        this.sync = sync;
        this.roundTrip = roundTrip;
        this.waits = waits;
        group.onRoundTrip((long) (roundTrip * 1e6));
    }

    /**
     * Returns the mean latency of a load, whose parts are joined by {@code +}. Each part has a kind, a number of callers,
     * their mean pause, and their round trip to the leader.
     */
    double meanLatency(String load) {
        for (String part : load.split(" \\+ ", -1)) {
            String[] words = part.split(" ", -1);
            double mean = Double.parseDouble(words[2]);
            DoubleSupplier pause = words[0].startsWith("regular") ? () -> mean : () -> mean * random.nextExponential();
            for (int i = 0; i < Integer.parseInt(words[1]); i++) {
                after(
                        random.nextDouble(10),
                        () -> call(words[0].endsWith("callers"), pause, Double.parseDouble(words[3])));
            }
        }
        while (now < END) {
            Event next = events.remove();
            now = next.at;
            next.action.run();
        }
        return latencySum / completed;
    }

    private void call(boolean blocks, DoubleSupplier pause, double distance) {
        double began = now;
        Runnable again = () -> after(pause.getAsDouble(), () -> call(blocks, pause, distance));
        after(distance / 2, () -> {
            answers.add(() -> after(distance / 2 + random.nextDouble(0.2, 0.6), () -> {
                latencySum += now - began;
                completed++;
                if (blocks) {
                    again.run();
                }
            }));
            waiting++;
            hasForwarded |= distance > 0;
            propose();
        });
        if (!blocks) {
            again.run();
        }
    }

    private void propose() {
        long delay = waits && (!hasForwarded || group.isDiskSlow()) ? group.delayNanos(nanos(), waiting) : 0;
        if (delay > 0) {
            long timer = ++timers;
            after(delay / 1e6 + 0.05, () -> {
                if (timer == timers) {
                    propose();
                }
            });
        } else if (waiting > 0) {
            int records = waiting;
            waiting = 0;
            hasForwarded = false;
            group.onProposed(nanos(), records, 0);
            after(roundTrip / 2, () -> {
                unsynced += records;
                startSync();
            });
        }
    }

    private void startSync() {
        if (!syncing && unsynced > 0) {
            int records = unsynced;
            unsynced = 0;
            syncing = true;
            after(sync * random.nextDouble(0.8, 1.2), () -> {
                syncing = false;
                startSync();
                after(roundTrip / 2, () -> commit(records));
            });
        }
    }

    private void commit(int records) {
        group.onCommitted(nanos(), records, waiting);
        for (int i = 0; i < records; i++) {
            answers.remove().run();
        }
        propose();
    }

    private long nanos() {
        return (long) (now * 1e6);
    }

    private void after(double millis, Runnable action) {
        events.add(new Event(now + millis, eventCount++, action));
    }
}
