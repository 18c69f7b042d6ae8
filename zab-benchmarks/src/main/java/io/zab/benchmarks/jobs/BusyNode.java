package io.zab.benchmarks.jobs;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.benchmarks.cluster.ApplicationCluster;
import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.load.Waits;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.Schedule;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;

/** One measurement of a job of every second and a lock, on a node whose writers never wait for their results. */
final class BusyNode {
    static final String HEADER = "Node | Writers | Bytes | Writes/s | Runs started | Latest start, ms | Locks granted"
            + " | Slowest lock, ms | Sessions lost";

    private static final int KEYS = 64;
    private static final long LOCK_PAUSE_MILLIS = 100;

    enum Place {
        LEADER,
        FOLLOWER,
        STANDALONE
    }

    enum Writer {
        PUT,
        OFFER,
        PROPOSE,
        BLOCKED
    }

    private final Place place;
    private final Writer writer;
    private final byte[] payload;
    private final LongAdder writes = new LongAdder();
    private final NavigableMap<Long, Long> delayBySecond = new ConcurrentSkipListMap<>();
    private final LongSummaryStatistics lockMillis = new LongSummaryStatistics();
    private int lockAttempts;
    private volatile boolean repeated;
    private volatile boolean stopped;

    BusyNode(Place place, Writer writer, int bytes) {
        this.place = place;
        this.writer = writer;
        this.payload = new byte[bytes];
    }

    /** Returns a line of the table. */
    String measure(Path directory, int runs) throws Exception {
        try (ApplicationCluster cluster = ApplicationCluster.start(
                directory,
                place == Place.STANDALONE ? 1 : 3,
                writer == Writer.BLOCKED,
                CoordinationOptions.defaults())) {
            ZabMember member = cluster.members().get(place == Place.FOLLOWER ? 1 : 0);
            member.recipes().job("tick", Schedule.every(Duration.ofSeconds(1))).run(this::onRun);
            Waits.until("the job runs", () -> !delayBySecond.isEmpty());
            long began = System.nanoTime();
            long first = Instant.now().getEpochSecond() + 1;
            long end = first + runs;
            loadUntil(member, end);
            double rate = writes.sum() * 1e9 / (System.nanoTime() - began);
            Waits.until("the job runs after the load", () -> delayBySecond.lastKey() >= end);
            if (repeated || writes.sum() == 0) {
                throw new IllegalStateException(repeated ? "An occurrence started twice" : "No write was committed");
            }
            LongSummaryStatistics delays = delayBySecond.subMap(first, end).values().stream()
                    .mapToLong(Long::longValue)
                    .summaryStatistics();
            return String.format(
                            Locale.ROOT,
                            "%s | %s | %,d | %,.0f | %d of %d | %,d | %d of %d | %,d | %d",
                            place,
                            writer,
                            payload.length,
                            rate,
                            delays.getCount(),
                            runs,
                            Math.max(0, delays.getMax()),
                            lockMillis.getCount(),
                            lockAttempts,
                            Math.max(0, lockMillis.getMax()),
                            cluster.lostSessions())
                    .toLowerCase(Locale.ROOT);
        }
    }

    private void onRun(JobRun run) {
        long delay = Duration.between(run.scheduledTime(), Instant.now()).toMillis();
        if (delayBySecond.put(run.scheduledTime().getEpochSecond(), delay) != null) {
            repeated = true;
        }
    }

    private void loadUntil(ZabMember member, long second) throws Exception {
        List<Future<?>> threads = new ArrayList<>();
        try {
            for (int i = 0; i < (writer == Writer.BLOCKED ? 256 : 2); i++) {
                threads.add(Waits.inThread("writer", () -> writeUntilStopped(member)));
            }
            do {
                Thread.sleep(LOCK_PAUSE_MILLIS);
                lockOnce(member);
            } while (Instant.now().getEpochSecond() < second);
        } finally {
            stopped = true;
        }
        for (Future<?> thread : threads) {
            Waits.get(thread);
        }
    }

    private boolean writeUntilStopped(ZabMember member) {
        for (int key = 0; !stopped; key = (key + 1) % KEYS) {
            CompletableFuture<?> write = switch (writer) {
                case PUT, BLOCKED -> member.recipes().config().put("key-" + key, payload);
                case OFFER -> member.recipes().queue("queue", Codec.bytes()).offer(payload);
                case PROPOSE -> member.node().propose(payload);
            };
            var unused = write.handle((result, failure) -> {
                // An offer to a full queue passes through the log too.
                if (failure == null || failure instanceof LimitExceededException) {
                    writes.increment();
                }
                return true;
            });
        }
        return true;
    }

    private void lockOnce(ZabMember member) throws Exception {
        lockAttempts++;
        long began = System.nanoTime();
        try {
            Waits.get(member.recipes().lock("lock").acquire()).close();
            lockMillis.accept((System.nanoTime() - began) / 1_000_000);
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof NotAppliedException || e.getCause() instanceof SessionLostException)) {
                throw e;
            }
        }
    }
}
