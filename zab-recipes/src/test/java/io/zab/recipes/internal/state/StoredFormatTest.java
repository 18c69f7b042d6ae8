package io.zab.recipes.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Logs and snapshots of each mount version keep their meaning. The fixtures of a released version must never be
 * regenerated: a change that fails this test needs a new mount version.
 *
 * <p>A fixture is a count of runs. A run is a count of records, each record's proposer and bytes, and the snapshot
 * after the last one. The records are arbitrary commands of every kind, including malformed ones. Version 3 also has
 * the logs of scenarios with runs that are given back, crashes of consumers and timed offers. Its second fixture
 * has applications, owners of jobs, and a leader's clock that advances, so that holds have grant times. Version 4 has
 * scenarios with delivery limits and owners that lapse. Version 5 has retries, dead letters, changes by key, traces and
 * takes ahead, and half of its runs upgrade from version 4 midway. Version 6 evicts traces under a budget, a quota
 * and a heap limit, and fails messages that were purged while they were ahead. Half of its runs upgrade from version 5
 * midway. Version 7 has consumers that take and acknowledge in batches, with a failed handler and a crash.
 * Version 8 has lingering holds that are swept, released by force or left, and one run upgrades from version 7 midway.
 * Version 9 has revoked holds that linger and are swept, cleared or left, and one run revokes before and after its upgrade.
 * Version 10 has lingering holds that are revoked, freed at once or swept, and one run does that under version 9 first.
 */
class StoredFormatTest {
    private static ReplicatedState newState() {
        ScriptedCluster engines = new ScriptedCluster();
        engines.restart(2);
        return engines.node(2).recipes.state();
    }

    private static byte[] snapshot(ReplicatedState state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0",
        "2, 0",
        "3, 0",
        "3-applications, 1000",
        "4, 1000",
        "5, 1000",
        "6, 1000",
        "7, 1000",
        "8, 1000",
        "9, 1000",
        "10, 1000"
    })
    void storedLogsReplayToTheirStoredSnapshots(String version, long millisPerRecord) throws IOException {
        try (DataInputStream in = new DataInputStream(
                new GZIPInputStream(getClass().getResourceAsStream("/mount-version-" + version + ".gz")))) {
            int runs = in.readInt();
            assertThat(runs).isPositive();
            for (int run = 0; run < runs; run++) {
                ReplicatedState replayed = newState();
                int records = in.readInt();
                for (int counter = 1; counter <= records; counter++) {
                    PeerId proposer = PeerId.of(in.readByte());
                    byte[] record = Codec.bytes().read(in);
                    replayed.apply(
                            record,
                            new Transaction(
                                    Zxid.of(1, counter),
                                    proposer,
                                    Instant.ofEpochMilli(counter * millisPerRecord),
                                    ByteBuffer.wrap(record)));
                }
                byte[] stored = Codec.bytes().read(in);
                ReplicatedState restored = newState();
                restored.read(new DataInputStream(new ByteArrayInputStream(stored)))
                        .run();

                assertThat(snapshot(replayed)).as("replay of run " + run).isEqualTo(stored);
                assertThat(snapshot(restored)).as("restore of run " + run).isEqualTo(stored);
            }
        }
    }
}
