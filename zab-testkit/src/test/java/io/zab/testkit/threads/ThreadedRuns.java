package io.zab.testkit.threads;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.runtime.support.RuntimeMark;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/**
 * Executes many {@link ThreadedRun}s concurrently, since they mostly wait, and counts their coverage marks. Node
 * logging is off meanwhile, because it would report every fault.
 */
public final class ThreadedRuns extends AppenderBase<ILoggingEvent> {
    private static final int AT_ONCE = 12;

    private final Map<RuntimeMark, Integer> taken = new ConcurrentHashMap<>();

    /**
     * Entry point for {@code count.sh}. Takes {@code --seeds=FROM..TO} as its first argument and prints in the format
     * of {@code Simulate}.
     */
    public static void main(String[] args) throws InterruptedException, ExecutionException {
        String[] seeds = args[0].substring("--seeds=".length()).split("\\.\\.");
        long from = Long.parseLong(seeds[0]);
        long to = Long.parseLong(seeds[1]);
        ThreadedRuns runs = new ThreadedRuns();
        int failed = runs.run(from, to, System.out::println);
        System.out.printf("%d runs, starting at seed %d; %d failed%n%s%n", to - from + 1, from, failed, runs.rarest());
        System.exit(failed == 0 ? 0 : 1);
    }

    /** Reports each failure in seed order and returns their number. */
    int run(long from, long to, Consumer<String> failures) throws InterruptedException, ExecutionException {
        Logger nodes = (Logger) LoggerFactory.getLogger("io.zab");
        Logger marks = (Logger) LoggerFactory.getLogger(RuntimeMark.LOGGER);
        start();
        nodes.setLevel(Level.OFF);
        marks.setAdditive(false);
        marks.setLevel(Level.TRACE);
        marks.addAppender(this);
        ExecutorService drivers = Executors.newFixedThreadPool(AT_ONCE);
        try {
            int failed = 0;
            List<Future<Optional<String>>> runs = LongStream.rangeClosed(from, to)
                    .mapToObj(seed -> drivers.submit(() -> failureOf(seed)))
                    .toList();
            for (int i = 0; i < runs.size(); i++) {
                Optional<String> failure = outcome(runs.get(i), from + i);
                failure.ifPresent(failures);
                failed += failure.isPresent() ? 1 : 0;
            }
            return failed;
        } finally {
            drivers.shutdownNow();
            marks.detachAppender(this);
            marks.setLevel(null);
            marks.setAdditive(true);
            nodes.setLevel(null);
        }
    }

    private static Optional<String> outcome(Future<Optional<String>> run, long seed)
            throws InterruptedException, ExecutionException {
        try {
            return run.get(5, TimeUnit.MINUTES);
        } catch (TimeoutException e) {
            throw new AssertionError("the run of seed " + seed + " hangs in a call of a node", e);
        }
    }

    private static Optional<String> failureOf(long seed) {
        ThreadedRun run = new ThreadedRun(seed);
        return Optional.ofNullable(run.run()).map(broken -> "seed=" + seed + " " + run + "\n" + broken.getMessage());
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
