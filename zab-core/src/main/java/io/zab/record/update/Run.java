package io.zab.record.update;

import io.zab.PayloadTooLargeException;
import io.zab.ZabException;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Part;
import io.zab.record.state.PatchFormat;
import io.zab.record.state.Step;
import io.zab.record.view.Source;
import io.zab.record.view.Workspace;
import java.util.List;

/**
 * One run of an update's function. Only one that has {@linkplain Outcome.Returned returned} can have writes.
 *
 * @param bytes the size of its parts in a command
 */
public record Run<S>(Update<S> update, Outcome outcome, List<Part> parts, long bytes, boolean writes) {
    /** Reads that would take more of a command than one part in this many become scans. */
    private static final int READS_SHARE = 4;

    /** @param bytesMax the space for parts in a command */
    static <S> Run<S> of(Update<S> update, RecordSchema<S> schema, Source source, int bytesMax, int activeVersion) {
        Workspace<S> workspace = new Workspace<>(schema, source, update.firstPuts());
        update.onRun(workspace::revoke);
        Outcome outcome;
        boolean returned = false;
        try {
            Object result = workspace.run(update::run);
            returned = true;
            Workspace.Effects effects = workspace.effects(bytesMax, activeVersion);
            Run<S> run = of(update, new Outcome.Returned(result), effects.parts(), bytesMax);
            if (run.bytes <= bytesMax && effects.version() <= activeVersion) {
                return run;
            }
            outcome = run.bytes > bytesMax ? new Outcome.TooLarge() : new Outcome.Parked(effects.version());
        } catch (Throwable thrown) {
            outcome = returned && thrown instanceof PayloadTooLargeException
                    ? new Outcome.TooLarge()
                    : new Outcome.Threw(thrown);
        }
        return of(update, outcome, workspace.reads(), bytesMax);
    }

    private static <S> Run<S> of(Update<S> update, Outcome outcome, List<Part> parts, int bytesMax) {
        List<Part> sent = parts;
        long bytes = PatchFormat.sizeOf(parts);
        if (bytes > bytesMax / READS_SHARE) {
            List<Part> scans = parts.stream().map(Run::withReadsAsScan).toList();
            long fewer = PatchFormat.sizeOf(scans);
            if (bytes > bytesMax || bytes - fewer > bytesMax / READS_SHARE) {
                sent = scans;
                bytes = fewer;
            }
        }
        boolean writes = false;
        for (Part part : sent) {
            writes |= part.writes();
        }
        return new Run<>(update, outcome, sent, bytes, writes);
    }

    /** Keeps only the reads, which must still be confirmed: on a newer state, the function might write something else. */
    Run<S> refused(ZabException failure) {
        List<Part> reads = parts.stream().map(Run::withoutWrites).toList();
        return new Run<>(update, new Outcome.Refused(failure), reads, PatchFormat.sizeOf(reads), false);
    }

    private static Part withoutWrites(Part part) {
        List<Step> reads = part.steps().stream()
                .filter(step -> step.seen() != Step.Seen.NOTHING)
                .map(step -> Step.read(step.key(), step.seen()))
                .toList();
        return new Part(part.map(), part.scanned(), part.ranges(), List.of(), reads);
    }

    private static Part withReadsAsScan(Part part) {
        List<Step> writes = part.steps().stream().filter(Step::writes).toList();
        boolean onlyWrites =
                writes.size() == part.steps().size() && part.ranges().isEmpty();
        return onlyWrites ? part : new Part(part.map(), true, List.of(), part.deletions(), writes);
    }
}
