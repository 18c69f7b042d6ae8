package io.zab.server.threads;

import io.zab.server.threads.Operation.Kind;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Randoms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Generates and executes {@link OperatedRun}s. Exits with 1 if a run fails. */
@Command(name = "OperatedRuns", showDefaultValues = true, mixinStandardHelpOptions = true)
public final class OperatedRuns implements Callable<Integer> {
    private static final int OPERATIONS = 16;

    @Option(names = "--seed", description = "The first seed.")
    long first = 1;

    @Option(names = "--runs", description = "The most seeds to run.")
    int runs = Integer.MAX_VALUE;

    @Option(names = "--seconds", description = "Generate no operation after this time. The final checks still run.")
    int seconds = 120;

    @Option(names = "--at-once", description = "The number of concurrent runs.")
    int atOnce = 4;

    @Option(names = "--wait", description = "The seconds after which a wait fails.")
    int waitSeconds = 180;

    @Option(names = "--with", split = ",", description = "Kinds to use in every run: ${COMPLETION-CANDIDATES}.")
    List<Kind> with = new ArrayList<>();

    @Option(names = "--operations", split = ",", description = "Run this list once, with the settings of the seed.")
    List<Operation> operations = new ArrayList<>();

    @Option(names = "--on-disk", description = "Run only the even seeds, whose nodes have databases.")
    boolean onDisk;

    @Option(names = "--log", description = "The nodes' log level. INFO also logs each operation.")
    String log = "OFF";

    public static void main(String[] args) {
        System.exit(execute(args));
    }

    static int execute(String... args) {
        return new CommandLine(new OperatedRuns())
                .registerConverter(Operation.class, Operation::parse)
                .execute(args);
    }

    @Override
    public Integer call() throws Exception {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        BooleanSupplier inTime = () -> System.nanoTime() - until < 0;
        AtomicInteger started = new AtomicInteger();
        AtomicInteger performed = new AtomicInteger();
        Path folder = Files.createTempDirectory("zab-operations");
        var seeds = LongStream.range(first, first + (operations.isEmpty() ? runs : 1))
                .takeWhile(seed -> seed == first || inTime.getAsBoolean())
                .filter(seed -> !onDisk || OperatedRun.hasDatabases(seed));
        try {
            int failed = new ThreadedRuns(atOnce, log)
                    .run(
                            seeds,
                            seed -> {
                                started.incrementAndGet();
                                Stream<Operation> steps = operations.isEmpty()
                                        ? generate(seed, with).stream().takeWhile(_ -> inTime.getAsBoolean())
                                        : operations.stream();
                                OperatedRun run = new OperatedRun(seed, Duration.ofSeconds(waitSeconds), folder);
                                Violation broken = run.run(steps);
                                performed.addAndGet(run.done.size());
                                return Optional.ofNullable(broken)
                                        .map(violation -> violation.getMessage() + "\nrun again with: --seed=" + seed
                                                + " --operations="
                                                + run.done.stream()
                                                        .map(Operation::toString)
                                                        .collect(Collectors.joining(",")));
                            },
                            System.out::println);
            System.out.printf(
                    "%s runs with %s operations, starting at seed %d; %d failed%n", started, performed, first, failed);
            return failed == 0 ? 0 : 1;
        } finally {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    /** Each run omits some kinds, so that the others meet more often. */
    static List<Operation> generate(long seed, List<Kind> with) {
        SplittableRandom random = Randoms.of(seed, "operations");
        List<Kind> kinds = new ArrayList<>(List.of(Kind.RESTART));
        for (Kind kind : Kind.values()) {
            if (random.nextInt(3) < (Kind.faults().contains(kind) ? 1 : 2)) {
                kinds.add(kind);
            }
        }
        with.forEach(kind -> kinds.addAll(List.of(kind, kind)));
        return Stream.generate(() -> Operation.choose(kinds, Deployment.STATELESS, random))
                .limit(OPERATIONS)
                .toList();
    }
}
