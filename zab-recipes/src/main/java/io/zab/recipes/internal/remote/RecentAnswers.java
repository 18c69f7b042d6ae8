package io.zab.recipes.internal.remote;

import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Query;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A client's last answers, for the methods that return no future; see {@link Mirror#recent}. */
final class RecentAnswers {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SLICE_NANOS = WAIT_NANOS / 10;
    private static final int QUERIES_MAX = 32_768;

    private static final class Known {
        volatile Answer answer = Answer.NONE;
        CountDownLatch answered = new CountDownLatch(0);
        long askedAt;
        /** The age counts from here, or a distant server's answer would be stale when it arrives. */
        long answeredAt = Long.MIN_VALUE;
    }

    private record Lookup(Known known, CountDownLatch answered, long waitNanos) {}

    private final RemoteHost host;
    private final Map<Query, Known> leastRecentFirst = new LinkedHashMap<>(16, 0.75f, true);
    private volatile long lastAnswerAt = Long.MIN_VALUE;

    RecentAnswers(RemoteHost host) {
        this.host = host;
    }

    Answer get(Query query, Duration ageMax) {
        Lookup lookup = lookUp(query, ageMax);
        await(lookup);
        return lookup.known().answer;
    }

    Answer last(Query query, Duration ageMax) {
        return lookUp(query, ageMax).known().answer;
    }

    void refresh(List<Query> queries, Duration ageMax, boolean awaitAll) {
        for (Lookup lookup :
                queries.stream().map(query -> lookUp(query, ageMax)).toList()) {
            await(lookup);
            if (awaitAll) {
                awaitWhileAnswersArrive(lookup);
            }
            if (lookup.answered().getCount() > 0) {
                return; // A silent server costs one wait, however many queries there are.
            }
        }
    }

    /** Only a window of queries is in flight, so the last of many can wait long for a healthy server. */
    private void awaitWhileAnswersArrive(Lookup lookup) {
        long seen = Long.MIN_VALUE;
        while (lookup.answered().getCount() > 0 && seen != lastAnswerAt) {
            seen = lastAnswerAt;
            await(host.process().callLocked(() -> waitingFrom(lastAnswerAt, lookup.known(), lookup.answered())));
        }
    }

    private void await(Lookup lookup) {
        if (lookup.answered().getCount() > 0 && !Thread.holdsLock(host.process())) {
            // A pause of this process uses up only one slice.
            long left = lookup.waitNanos();
            do {
                host.platform.await(lookup.answered(), Math.min(left, SLICE_NANOS));
                left -= SLICE_NANOS;
            } while (left > 0 && lookup.answered().getCount() > 0);
        }
    }

    private Lookup lookUp(Query query, Duration ageMax) {
        return host.process().callLocked(() -> askIfStale(query, ageMax));
    }

    private Lookup askIfStale(Query query, Duration ageMax) {
        Known known = leastRecentFirst.computeIfAbsent(query, _ -> new Known());
        if (leastRecentFirst.size() > QUERIES_MAX) {
            leastRecentFirst.remove(leastRecentFirst.keySet().iterator().next());
        }
        long now = host.process().scheduler().now();
        if (known.answered.getCount() == 0 && known.answeredAt + ageMax.toNanos() <= now) {
            known.askedAt = host.uplink.runningNanos();
            known.answered = new CountDownLatch(1);
            host.mirror.fetch(query, (result, _) -> {
                if (result instanceof Answer answer) {
                    known.answer = answer;
                    lastAnswerAt = host.uplink.runningNanos();
                }
                known.answeredAt = host.process().scheduler().now();
                known.answered.countDown();
            });
        }
        return waitingFrom(known.askedAt, known, known.answered);
    }

    private Lookup waitingFrom(long start, Known known, CountDownLatch answered) {
        long left = start + WAIT_NANOS - host.uplink.runningNanos();
        return new Lookup(known, answered, host.uplink.isAnswering() ? left : 0);
    }
}
