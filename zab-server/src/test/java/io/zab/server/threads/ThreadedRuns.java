package io.zab.server.threads;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.concurrent.LogQueue;
import io.zab.runtime.support.RuntimeMark;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/**
 * Executes many {@link ThreadedRun}s concurrently, since they mostly wait, and counts their coverage marks. Node
 * logging is off by default, because it would report every fault.
 */
public final class ThreadedRuns extends AppenderBase<ILoggingEvent> {
    private static final int AT_ONCE = 12;

    /** Far exceeds all deadlines, and the 10 s that a node waits for a replacement snapshot. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(40);

    interface Runner {
        Optional<String> failureOf(long seed) throws InterruptedException;
    }

    private final Map<RuntimeMark, Integer> taken = new ConcurrentHashMap<>();
    private final int atOnce;
    private final Level logLevel;

    ThreadedRuns() {
        this(AT_ONCE, "OFF");
    }

    ThreadedRuns(int atOnce, String logLevel) {
        this.atOnce = atOnce;
        this.logLevel = Level.toLevel(logLevel);
    }

    /** Reports each failure in seed order and returns their number. */
    int run(long from, long to, Consumer<String> failures) throws InterruptedException, ExecutionException {
        return run(LongStream.rangeClosed(from, to), ThreadedRuns::failureOf, failures);
    }

    /** Takes the next seed only when it can start, so the stream may end by the clock. */
    int run(LongStream seeds, Runner runner, Consumer<String> failures)
            throws InterruptedException, ExecutionException {
        Logger nodes = (Logger) LoggerFactory.getLogger("io.zab");
        Logger marks = (Logger) LoggerFactory.getLogger(RuntimeMark.LOGGER);
        start();
        nodes.setLevel(logLevel);
        marks.setAdditive(false);
        marks.setLevel(Level.TRACE);
        marks.addAppender(this);
        ExecutorService drivers = Executors.newFixedThreadPool(atOnce);
        try {
            int failed = 0;
            Semaphore idle = new Semaphore(atOnce - 1);
            Queue<Future<Optional<String>>> runs = new ArrayDeque<>();
            for (var next = seeds.iterator(); next.hasNext(); ) {
                long seed = next.nextLong();
                runs.add(drivers.submit(() -> {
                    try {
                        return runner.failureOf(seed);
                    } finally {
                        idle.release();
                    }
                }));
                idle.acquire();
                while (!runs.isEmpty() && (runs.element().isDone() || !next.hasNext())) {
                    Optional<String> failure = runs.remove().get();
                    failure.ifPresent(failures);
                    failed += failure.isPresent() ? 1 : 0;
                }
            }
            return failed;
        } finally {
            drivers.shutdownNow();
            LogQueue.SHARED.flush(Duration.ofMinutes(1));
            marks.detachAppender(this);
            marks.setLevel(null);
            marks.setAdditive(true);
            nodes.setLevel(null);
        }
    }

    static Optional<String> failureOf(long seed) throws InterruptedException {
        ThreadedRun run = new ThreadedRun(seed, WAIT_MAX);
        return Optional.ofNullable(run.run(run.generateFaults()))
                .map(broken -> "seed=" + seed + " " + run + "\n" + broken.getMessage());
    }

    @Override
    protected void append(ILoggingEvent line) {
        taken.merge((RuntimeMark) line.getArgumentArray()[0], 1, Integer::sum);
    }

    List<RuntimeMark> never() {
        return Arrays.stream(RuntimeMark.values())
                .filter(mark -> times(mark) == 0)
                .toList();
    }

    String rarest() {
        return Arrays.stream(RuntimeMark.values())
                .sorted(Comparator.comparingInt(this::times))
                .limit(10)
                .map(mark -> mark + " " + times(mark))
                .collect(Collectors.joining(", ", "rarest marks of the runtime: ", ""));
    }

    private int times(RuntimeMark mark) {
        return taken.getOrDefault(mark, 0);
    }
}
