package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.Place;
import io.zab.message.SnapshotHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects what the protocol needs to know about a history at startup: the last position of each epoch, and the
 * configuration records.
 */
final class LogSummary {
    private final Zxid covered;
    private final EpochEnds coveredEnds;
    private final List<ConfigurationEntry> configurations;
    private List<Place> ends = new ArrayList<>();

    /** Starts from {@code snapshot}, which covers the history up to its zxid, or from nothing if it is null. */
    LogSummary(@Nullable SnapshotHeader snapshot) {
        covered = snapshot == null ? Zxid.NONE : snapshot.zxid();
        coveredEnds = snapshot == null ? EpochEnds.EMPTY : snapshot.ends();
        configurations = new ArrayList<>(snapshot == null ? List.of() : snapshot.configurations());
    }

    /** Sets the zxid after which the readable log starts. */
    void startAt(Zxid base) {
        ends = new ArrayList<>(coveredEnds.cutAfter(base).ends());
    }

    /** Adds the next batch of the history. */
    void add(Batch batch) {
        if (ends.getLast().epoch() == batch.epoch()) {
            ends.removeLast();
        }
        ends.add(new Place(batch.last(), batch.leadership()));
        if (batch.first().isAfter(covered)) {
            learnConfiguration(batch);
        }
    }

    private void learnConfiguration(Batch batch) {
        switch (batch.kind()) {
            case EPOCH, CONFIGURATION -> {
                if (batch.firstPayload().hasRemaining()) {
                    configurations.add(
                            new ConfigurationEntry(batch.first(), Configuration.decode(batch.firstPayload()), null));
                }
            }
            case SEAL -> {
                Zxid named = new Zxid(batch.firstPayload().getLong());
                configurations.replaceAll(entry -> entry.zxid().equals(named) ? entry.sealedAt(batch.first()) : entry);
            }
            default -> {}
        }
    }

    /** Whether a configuration is sealed, which completes the bootstrap of a cluster. */
    boolean isSealed() {
        return configurations.stream().anyMatch(ConfigurationEntry::sealed);
    }

    EpochEnds ends() {
        return new EpochEnds(ends);
    }

    List<ConfigurationEntry> configurations() {
        return List.copyOf(configurations);
    }
}
