package io.zab.protocol.history;

import static io.zab.protocol.OnePeer.batch;
import static io.zab.protocol.OnePeer.configuration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.Promise;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import io.zab.protocol.InvariantBrokenException;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

public class HistoryTest {
    private final OnePeer effects = new OnePeer(1, 3, Recovered.empty(OnePeer.storage(1)));
    private final History history =
            new History(Recovered.empty(OnePeer.storage(1)), effects, PeerSettings.Limits.defaults());

    /** The snapshot header of a bootstrapped cluster with {@code size} peers. */
    public static SnapshotHeader header(String zxid, int size) {
        Zxid at = Zxid.parse(zxid);
        return new SnapshotHeader(
                at,
                EpochEnds.of(at, 0),
                List.of(new ConfigurationEntry(Zxid.of(1, 0), configuration(size), Zxid.of(1, 1))),
                List.of());
    }

    public static Batch forming(String previous, String first, int size) {
        return new BatchBuilder(Zxid.parse(previous), Zxid.parse(first), 0, 0)
                .add(RecordKind.EPOCH, configuration(size).encode())
                .build();
    }

    public static Batch seal(String previous, String first, String configuration) {
        return new BatchBuilder(Zxid.parse(previous), Zxid.parse(first), 0, 0)
                .add(
                        RecordKind.SEAL,
                        ByteBuffer.allocate(8)
                                .putLong(Zxid.parse(configuration).value())
                                .flip())
                .build();
    }

    private void append(Batch... batches) {
        for (Batch batch : batches) {
            history.append(batch, 0);
        }
    }

    @Test
    void knowsTheEndOfEveryEpoch() {
        append(batch("0:0", "1:0"), batch("1:0", "1:1", "a", "b"), batch("1:2", "3:0"), batch("3:0", "3:1", "c"));
        assertThat(history.range().ends()).hasToString("[0:0, 1:2, 3:1]");
        assertThat(history.holds(Zxid.of(1, 2))).isTrue();
        assertThat(history.holds(Zxid.of(1, 3))).isFalse();
        assertThat(history.holds(Zxid.of(2, 0))).isFalse();
    }

    @Test
    void trimmedCacheKeepsUnreadBatchesAndAShortTail() {
        append(batch("0:0", "1:0"));
        for (int i = 0; i < 30; i++) {
            append(batch("1:" + i, "1:" + (i + 1), "x".repeat(100_000)));
        }
        history.trimCache(Zxid.of(1, 5));
        assertThat(history.cachedAfter(Zxid.of(1, 4))).isNull();
        assertThat(history.cachedAfter(Zxid.of(1, 5))).isNotNull();
        history.trimCache(Zxid.of(1, 30));
        assertThat(history.cachedAfter(Zxid.of(1, 19))).isNull();
        assertThat(history.cachedAfter(Zxid.of(1, 20))).isNotNull();
    }

    @Test
    void nonContiguousBatchBreaksInvariant() {
        append(batch("0:0", "1:0"));
        assertThatThrownBy(() -> append(batch("1:1", "1:2", "x"))).isInstanceOf(InvariantBrokenException.class);
    }

    @Test
    void durablePositionFollowsCompletedOperations() {
        append(batch("0:0", "1:0"), batch("1:0", "1:1", "a"));
        assertThat(history.durable()).isEqualTo(Zxid.NONE);
        history.onStored(1, 0);
        assertThat(history.durable()).isEqualTo(Zxid.of(1, 0));
        assertThat(history.settled()).isFalse();
        history.onStored(2, 0);
        assertThat(history.durable()).isEqualTo(Zxid.of(1, 1));
        assertThat(history.settled()).isTrue();
        assertThat(history.undurableBytes()).isZero();
    }

    /** A write of truncated records must not make the records that replaced them look durable (etcd #1690). */
    @Test
    void lateCompletionOfTruncatedRecordsDoesNotAdvanceDurablePosition() {
        append(batch("0:0", "1:0"), batch("1:0", "1:1", "a", "b", "c"));
        history.truncate(Zxid.of(1, 0), 0);
        append(batch("1:0", "2:0"));
        history.onStored(2, 0);
        assertThat(history.durable()).isEqualTo(Zxid.of(1, 0));
        history.onStored(3, 0);
        assertThat(history.durable()).isEqualTo(Zxid.of(1, 0));
        history.onStored(4, 0);
        assertThat(history.durable()).isEqualTo(Zxid.of(2, 0));
    }

    @Test
    void truncationDropsLaterEpochEndsAndCachedBatches() {
        append(batch("0:0", "1:0"), batch("1:0", "1:1", "a"), batch("1:1", "2:0"), batch("2:0", "2:1", "b"));
        long generation = history.generation();
        history.truncate(Zxid.of(1, 1), 0);
        assertThat(history.last()).isEqualTo(Zxid.of(1, 1));
        assertThat(history.range().ends()).hasToString("[0:0, 1:1]");
        assertThat(history.cachedAfter(Zxid.of(1, 1))).isNull();
        assertThat(history.cachedAfter(Zxid.of(1, 0))).isNotNull();
        assertThat(history.generation()).isGreaterThan(generation);
    }

    @Test
    void neverTruncatesCommittedRecords() {
        append(batch("0:0", "1:0"), batch("1:0", "1:1", "a"));
        history.learnCommit(Zxid.of(1, 1));
        assertThatThrownBy(() -> history.truncate(Zxid.of(1, 0), 0)).isInstanceOf(InvariantBrokenException.class);
    }

    @Test
    void commitPointIsCappedAtLogEndAndNeverDecreases() {
        append(batch("0:0", "1:0"));
        assertThat(history.learnCommit(Zxid.of(7, 7))).isTrue();
        assertThat(history.committed()).isEqualTo(Zxid.of(1, 0));
        assertThat(history.learnCommit(Zxid.NONE)).isFalse();
        assertThat(history.committed()).isEqualTo(Zxid.of(1, 0));
    }

    @Test
    void truncatingSealUnsealsConfiguration() {
        append(forming("0:0", "1:0", 3), seal("1:0", "1:1", "1:0"));
        assertThat(history.configurations()).singleElement().matches(ConfigurationEntry::sealed);
        history.truncate(Zxid.of(1, 0), 0);
        assertThat(history.configurations()).singleElement().matches(entry -> !entry.sealed());
    }

    @Test
    void truncationRemovesConfiguration() {
        append(forming("0:0", "1:0", 3));
        history.truncate(Zxid.NONE, 0);
        assertThat(history.configurations()).isEmpty();
        assertThat(effects.marks).contains(Mark.CONFIGURATION_CUT);
    }

    /** A follower can receive a seal during synchronisation before it receives any commit point. */
    @Test
    void truncationKeepsCommitPointProvenBySeal() {
        append(forming("0:0", "1:0", 3), batch("1:0", "1:1", "a"), seal("1:1", "1:2", "1:0"));

        history.truncate(Zxid.of(1, 1), 0);

        assertThat(history.committed()).isEqualTo(Zxid.of(1, 0));
        assertThat(effects.ops).endsWith(new StoreOp.Truncate(Zxid.of(1, 1), Zxid.of(1, 0)));
    }

    /**
     * Two directories are lost in turn, and the first peer is promoted with a new one. Only that directory holds the
     * seal, and the next leader truncates it. If a restart then lost the commit point, no peer would know of the
     * promotion, and the remaining two would wait forever.
     */
    @Test
    void promotionSurvivesTruncationOfSealAndRestart() {
        append(forming("0:0", "1:0", 3), seal("1:0", "1:1", "1:0"), rebinding("1:1", "1:2", 7));
        history.learnCommit(Zxid.of(1, 2));
        append(seal("1:2", "1:3", "1:2"));

        history.truncate(Zxid.of(1, 2), 0);

        StoreOp.Truncate cut = (StoreOp.Truncate) effects.ops.get(effects.ops.size() - 1);
        assertThat(cut.committed()).isEqualTo(Zxid.of(1, 2));
        Recovered found = new Recovered(
                OnePeer.storage(1),
                Promise.NONE,
                null,
                history.range(),
                List.of(
                        new ConfigurationEntry(Zxid.of(1, 0), configuration(3), Zxid.of(1, 1)),
                        new ConfigurationEntry(Zxid.of(1, 2), rebound(7), null)),
                cut.committed(),
                0);
        History again = new History(found, effects, PeerSettings.Limits.defaults());
        Membership membership = Membership.of(
                again.configurations(),
                again.committed(),
                new TreeSet<>(rebound(7).voters().keySet()));
        assertThat(membership.isVoter(PeerId.of(3), OnePeer.storage(7))).isTrue();
    }

    /** A configuration in which peer 3 has a different directory. */
    private static Configuration rebound(int storage) {
        TreeMap<PeerId, StorageId> voters = new TreeMap<>(configuration(3).voters());
        voters.put(PeerId.of(3), OnePeer.storage(storage));
        return new Configuration(
                configuration(3).formation(), voters, configuration(3).payloadBytesMax());
    }

    private static Batch rebinding(String previous, String first, int storage) {
        return new BatchBuilder(Zxid.parse(previous), Zxid.parse(first), 0, 0)
                .add(RecordKind.CONFIGURATION, rebound(storage).encode())
                .build();
    }

    @Test
    void aSnapshotReplacesLogConfigurationsAndCommitPoint() {
        append(forming("0:0", "1:0", 3), batch("1:0", "1:1", "a"));
        history.rebase(header("4:7", 5), 0);
        assertThat(history.base()).isEqualTo(Zxid.of(4, 7));
        assertThat(history.last()).isEqualTo(Zxid.of(4, 7));
        assertThat(history.committed()).isEqualTo(Zxid.of(4, 7));
        assertThat(history.cachedAfter(Zxid.NONE)).isNull();
        assertThat(history.configurations())
                .singleElement()
                .satisfies(entry -> assertThat(entry.configuration().voters()).hasSize(5));
        history.onStored(2, 0);
        assertThat(history.durable()).as("only the old log is on disk").isEqualTo(Zxid.NONE);
        history.onStored(3, 0);
        assertThat(history.durable()).isEqualTo(Zxid.of(4, 7));
        append(batch("4:7", "4:8", "b"));
        assertThat(history.range().ends()).hasToString("[4:8]");
    }

    @Test
    void publishingMovesBaseToPreviousSnapshot() {
        append(batch("0:0", "1:0"), batch("1:0", "1:1", "a"), batch("1:1", "2:0"), batch("2:0", "2:1", "b"));
        history.learnCommit(Zxid.of(2, 1));
        history.publish(Zxid.of(2, 0), Zxid.NONE, 0);
        assertThat(history.base()).isEqualTo(Zxid.NONE);
        history.publish(Zxid.of(2, 1), Zxid.of(2, 0), 0);
        assertThat(history.base()).isEqualTo(Zxid.of(2, 0));
        assertThat(history.range().ends()).hasToString("[0:0, 1:1, 2:1]");
        assertThat(effects.ops).endsWith(new StoreOp.PublishSnapshot(Zxid.of(2, 1), Zxid.of(2, 0)));
    }

    @Test
    void cacheSizeIsBounded() {
        History small = new History(
                Recovered.empty(OnePeer.storage(1)),
                effects,
                new PeerSettings.Limits(1000, 200, 1, 1, 1, 1, 1, 1, 1, 1));
        small.append(batch("0:0", "1:0"), 0);
        for (int i = 0; i < 10; i++) {
            small.append(batch("1:" + i, "1:" + (i + 1), "x"), 0);
        }
        assertThat(small.cachedAfter(Zxid.of(1, 1))).isNull();
        assertThat(small.cachedAfter(Zxid.of(1, 9))).isNotNull();
    }

    @Test
    void committingConfigurationChangesMembershipVersion() {
        append(forming("0:0", "1:0", 3));
        long version = history.membershipVersion();
        history.learnCommit(Zxid.of(1, 0));
        assertThat(history.membershipVersion()).isGreaterThan(version);
    }

    /** Each bootstrap attempt leaves a configuration. They are obsolete only once a seal can no longer be truncated. */
    @Test
    void dropsOlderConfigurationsOnceSealIsCommitted() {
        append(forming("0:0", "1:0", 3), forming("1:0", "2:0", 3), seal("2:0", "2:1", "2:0"));
        history.learnCommit(Zxid.of(2, 0));
        assertThat(history.configurations()).hasSize(2);
        history.learnCommit(Zxid.of(2, 1));
        assertThat(history.configurations()).singleElement().matches(ConfigurationEntry::sealed);
    }
}
