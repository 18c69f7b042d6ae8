package io.zab.testkit.internal.sim;

import io.zab.protocol.Mark;
import io.zab.storage.StorageMark;
import io.zab.testkit.sim.Fault;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts how often each marked branch was taken and each fault was injected, in total and by number of runs. */
public final class Coverage {
    private static final int RAREST = 10;

    /** All protocol and storage marks. */
    private static final List<Enum<?>> MARKS = Stream.<Enum<?>>concat(
                    Arrays.stream(Mark.values()), Arrays.stream(StorageMark.values()))
            .toList();

    /** The marks that only a run with databases can hit. */
    private static final List<Enum<?>> DATABASE_MARKS =
            List.of(Mark.HANDED_OVER_FOR_A_BLOCKED_EXPORT, Mark.HANDED_OVER_FOR_DIFFERING_ROWS);

    private final long[] counts = new long[MARKS.size()];
    private final long[] runs = new long[MARKS.size()];

    private final long[] faults = new long[Fault.values().length];
    private final long[] faultRuns = new long[Fault.values().length];
    private final long[] histories = new long[2];
    private long targeted;
    private long targetedRuns;
    private final long[] corruptions = new long[CorruptionVerdict.values().length];
    private final long[] rollbacks = new long[RollbackEvent.values().length];

    private final long[] membership = new long[MembershipEvent.values().length];
    private final long[] databases = new long[DatabaseEvent.values().length];

    void hit(MembershipEvent event) {
        membership[event.ordinal()]++;
    }

    /** Returns how often this event occurred. */
    public synchronized long count(MembershipEvent event) {
        return membership[event.ordinal()];
    }

    void hit(DatabaseEvent event) {
        databases[event.ordinal()]++;
    }

    synchronized long count(DatabaseEvent event) {
        return databases[event.ordinal()];
    }

    void hit(Fault fault) {
        faults[fault.ordinal()]++;
    }

    void countTargeted() {
        targeted++;
    }

    /** Returns how often this fault was injected and had an effect. */
    public synchronized long count(Fault fault) {
        return faults[fault.ordinal()];
    }

    void hit(RollbackEvent what) {
        rollbacks[what.ordinal()]++;
    }

    void hit(CorruptionVerdict verdict) {
        corruptions[verdict.ordinal()]++;
    }

    void decided(boolean decided) {
        histories[decided ? 0 : 1]++;
    }

    /** Returns the number of client histories that exhausted the linearizability checker's budget. */
    public synchronized long undecided() {
        return histories[1];
    }

    void hit(Enum<?> mark) {
        counts[index(mark)]++;
    }

    private static int index(Enum<?> mark) {
        return mark instanceof StorageMark ? Mark.values().length + mark.ordinal() : mark.ordinal();
    }

    /** Adds the counts of a finished run. */
    public synchronized void add(Coverage run) {
        targeted += run.targeted;
        targetedRuns += run.targeted > 0 ? 1 : 0;
        for (int i = 0; i < faults.length; i++) {
            faults[i] += run.faults[i];
            faultRuns[i] += run.faults[i] > 0 ? 1 : 0;
        }
        for (int i = 0; i < membership.length; i++) {
            membership[i] += run.membership[i];
        }
        Arrays.setAll(databases, i -> databases[i] + run.databases[i]);
        histories[0] += run.histories[0];
        histories[1] += run.histories[1];
        for (int i = 0; i < corruptions.length; i++) {
            corruptions[i] += run.corruptions[i];
        }
        for (int i = 0; i < rollbacks.length; i++) {
            rollbacks[i] += run.rollbacks[i];
        }
        for (int i = 0; i < counts.length; i++) {
            counts[i] += run.counts[i];
            runs[i] += run.counts[i] > 0 ? 1 : 0;
        }
    }

    /** Returns how often the marked branch was taken. */
    public synchronized long count(Mark mark) {
        return counts[index(mark)];
    }

    /** Returns the number of runs that hit a {@link Mark} or {@link StorageMark}. */
    public synchronized long runs(Enum<?> mark) {
        return runs[index(mark)];
    }

    /** Returns the marks that no run has hit. Those that need a database count only if a run had one. */
    public synchronized List<Enum<?>> never() {
        return reachable().filter(mark -> runs[index(mark)] == 0).toList();
    }

    private Stream<Enum<?>> reachable() {
        return MARKS.stream().filter(mark -> hadDatabases() || !DATABASE_MARKS.contains(mark));
    }

    private boolean hadDatabases() {
        return Arrays.stream(databases).sum() > 0;
    }

    /** Returns a report with one line per mark. */
    public synchronized String marks() {
        return MARKS.stream().map(this::line).collect(Collectors.joining());
    }

    private String line(Enum<?> mark) {
        int at = index(mark);
        return String.format(Locale.ROOT, "  %-34s %8d in %6d runs%n", mark, counts[at], runs[at]);
    }

    @Override
    public synchronized String toString() {
        StringBuilder text = new StringBuilder();
        text.append(String.format(
                Locale.ROOT,
                "marks: %d, of which %d were never taken; the rarest are%n",
                reachable().count(),
                never().size()));
        reachable()
                .sorted(Comparator.comparingLong(mark -> runs[index(mark)]))
                .limit(RAREST)
                .forEach(mark -> text.append(line(mark)));
        for (Fault fault : Fault.values()) {
            text.append(String.format(
                    Locale.ROOT,
                    "  fault %-22s %8d in %6d runs%n",
                    fault,
                    faults[fault.ordinal()],
                    faultRuns[fault.ordinal()]));
        }
        text.append(
                String.format(Locale.ROOT, "  fault %-22s %8d in %6d runs%n", "(targeted)", targeted, targetedRuns));
        for (CorruptionVerdict verdict : CorruptionVerdict.values()) {
            text.append(String.format(
                    Locale.ROOT, "  directories corrupted: %-10s %5d%n", verdict, corruptions[verdict.ordinal()]));
        }
        for (RollbackEvent what : RollbackEvent.values()) {
            text.append(String.format(
                    Locale.ROOT, "  directories rolled back: %-13s %5d%n", what, rollbacks[what.ordinal()]));
        }
        if (hadDatabases()) {
            for (DatabaseEvent event : DatabaseEvent.values()) {
                text.append(String.format(Locale.ROOT, "  database %-28s %8d%n", event, count(event)));
            }
        }
        if (Arrays.stream(membership).sum() > 0) {
            for (MembershipEvent event : MembershipEvent.values()) {
                text.append(String.format(Locale.ROOT, "  membership %-26s %8d%n", event, count(event)));
            }
        }
        text.append(String.format(
                Locale.ROOT, "  client histories linearizable: %d, undecided: %d%n", histories[0], histories[1]));
        return text.toString();
    }
}
