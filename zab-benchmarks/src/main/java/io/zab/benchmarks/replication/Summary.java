package io.zab.benchmarks.replication;

import static io.zab.benchmarks.support.Figures.median;

import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.Throughput;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** All results of one system in one row. The figures exist only if {@link #count()} is positive. */
record Summary(Workload row, Product system, List<Result> results) {
    /** A rate as a fraction of the disk's limit, which is in requests per second. */
    record DiskShare(double fraction, double limit) {}

    /** Groups results by row and then by system, both in the order of their declaration. */
    static List<List<Summary>> byRow(List<Result> results) {
        return results.stream()
                .collect(Collectors.groupingBy(
                        Result::row,
                        TreeMap::new,
                        Collectors.groupingBy(Result::system, TreeMap::new, Collectors.toList())))
                .entrySet()
                .stream()
                .map(row -> row.getValue().entrySet().stream()
                        .map(system -> new Summary(row.getKey(), system.getKey(), system.getValue()))
                        .toList())
                .toList();
    }

    private List<Throughput> loads() {
        return results.stream().map(Result::throughput).filter(Objects::nonNull).toList();
    }

    private List<Result.Failover> kills() {
        return results.stream().map(Result::failover).filter(Objects::nonNull).toList();
    }

    boolean isFailover() {
        return row == Workload.FAILOVER;
    }

    /** Returns whether these are a peer's unconfirmed reads beside linearizable ones, as older result files have. */
    boolean isWeakerRead() {
        return !row.includes(system);
    }

    /** Counts the repetitions or kills that have a result. */
    int count() {
        return loads().size() + kills().size();
    }

    double perSecond() {
        return median(loads(), Throughput::perSecond);
    }

    DoubleSummaryStatistics perSecondRange() {
        return loads().stream().mapToDouble(Throughput::perSecond).summaryStatistics();
    }

    /** Divides the median rate by the median limit of the disk, over the repetitions that have both. */
    Optional<DiskShare> diskShare() {
        List<Result> both = results.stream()
                .filter(result -> result.throughput() != null && result.diskLimit() != null)
                .toList();
        if (both.isEmpty()) {
            return Optional.empty();
        }
        double limit = median(both, result -> Objects.requireNonNull(result.diskLimit()));
        return Optional.of(new DiskShare(new Summary(row, system, both).perSecond() / limit, limit));
    }

    /** Returns the median latency, or the median failover time. */
    double medianMillis() {
        return isFailover() ? median(kills(), Result.Failover::millis) : median(loads(), Throughput::p50Millis);
    }

    /** Returns the 99.9th percentile of the latency, or the longest failover time. */
    double tailMillis() {
        return isFailover()
                ? kills().stream().mapToDouble(Result.Failover::millis).max().orElseThrow()
                : median(loads(), Throughput::p999Millis);
    }

    double cpuMicros() {
        return median(loads(), Throughput::cpuMicros);
    }

    long errors() {
        return loads().stream().mapToLong(Throughput::errors).sum()
                + kills().stream().mapToLong(Result.Failover::errors).sum();
    }

    /** Returns how many times as fast this system is as the fastest peer of its row. It is empty for a peer. */
    OptionalDouble ratioToBestPeer(List<Summary> wholeRow) {
        if (system.isPeer() || count() == 0) {
            return OptionalDouble.empty();
        }
        return wholeRow.stream()
                .filter(other -> other.system.isPeer() && other.count() > 0 && !other.isWeakerRead())
                .mapToDouble(
                        peer -> isFailover() ? peer.medianMillis() / medianMillis() : perSecond() / peer.perSecond())
                .min();
    }
}
