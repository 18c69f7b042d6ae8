package io.zab.runtime.continuous;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.Place;
import io.zab.message.RecordKind;
import io.zab.runtime.continuous.FolderListing.Base;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows the copied log from a full backup towards a moment, through the files of any node.
 *
 * <p><b>Invariant:</b> a batch is taken only if its file proves that it follows the present position, by zxid and leadership. So a
 * walk bridges no gap, and stays in one history even if a rolled-back node has written two.
 */
final class LogWalk {
    private final ClusterFiles files;
    private final Base base;
    private final Moment target;
    private final List<Period.Span> spans = new ArrayList<>();
    private final List<ConfigurationEntry> configurations;
    private Position start;
    private Position position;

    /** Whether the next record is known to be beyond the target. */
    private boolean stopped;

    LogWalk(ClusterFiles files, Base base, Moment target) {
        this.files = files;
        this.base = base;
        this.target = target;
        this.start = new Position(base.header().place(), 0);
        this.position = start;
        this.configurations = new ArrayList<>(base.header().configurations());
        Set<LogFile> tried = new HashSet<>();
        // A salvage that ends early stores no peer table, without which later records would be dropped.
        while (!stopped && !base.header().peers().isEmpty()) {
            LogFile next = files.candidate(position.zxid(), tried);
            if (next == null) {
                break;
            }
            tried.add(next);
            read(next);
        }
    }

    private void read(LogFile file) {
        Zxid after = position.zxid();
        long offset = 0;
        long bytes = 0;
        try (LogReader reader = new LogReader(file)) {
            if (!skipToPosition(file, reader)) {
                return;
            }
            offset = reader.offset();
            for (Batch batch = next(file, reader); batch != null && take(batch); batch = next(file, reader)) {
                bytes += batch.lengthBytes();
            }
        } catch (IOException e) {
            files.report(file.path(), e);
        }
        if (bytes > 0) {
            spans.add(new Period.Span(file, offset, bytes, after));
        }
    }

    private boolean skipToPosition(LogFile file, LogReader reader) throws IOException {
        Position reached = file.start();
        while (reached.zxid().isBefore(position.zxid())) {
            Batch batch = next(file, reader);
            if (batch == null) {
                return false;
            }
            reached = Position.after(batch);
        }
        if (!reached.isAt(position.place())) {
            return false;
        }
        if (position.millis() == 0) {
            start = reached;
            position = reached;
        }
        return true;
    }

    private @Nullable Batch next(LogFile file, LogReader reader) throws IOException {
        Batch batch = reader.next();
        if (batch == null) {
            files.report(file.path(), reader.damage());
        }
        return batch;
    }

    private boolean take(Batch batch) {
        if (start.millis() == 0) {
            start = new Position(start.place(), batch.leaderTimeMillis());
        }
        stopped = switch (target) {
            case Moment.End _ -> false;
            case Moment.AtZxid(Zxid zxid) -> batch.first().isAfter(zxid);
            case Moment.AtTime time -> time.isBefore(batch.leaderTimeMillis());
        };
        if (stopped) {
            return false;
        }
        if (batch.kind() == RecordKind.CONFIGURATION) {
            configurations.add(new ConfigurationEntry(batch.first(), Configuration.decode(batch.firstPayload()), null));
        }
        position = target instanceof Moment.AtZxid(Zxid zxid) && batch.last().isAfter(zxid)
                ? new Position(new Place(zxid, batch.leadership()), batch.leaderTimeMillis())
                : Position.after(batch);
        return true;
    }

    /** Returns whether the backup is known to be no later than the target. */
    boolean startsInTime() {
        return !(target instanceof Moment.AtTime time) || (start.millis() != 0 && !time.isBefore(start.millis()));
    }

    /** An idle cluster writes nothing, so the files cannot tell whether a record after their last one is missing. */
    boolean hasReachedTarget() {
        return switch (target) {
            case Moment.End _ -> true;
            case Moment.AtZxid(Zxid zxid) -> position.zxid().equals(zxid);
            case Moment.AtTime time -> stopped || time.isBefore(position.millis() + 1);
        };
    }

    Period period() {
        return new Period(base.file(), start, position, spans, configurations);
    }
}
