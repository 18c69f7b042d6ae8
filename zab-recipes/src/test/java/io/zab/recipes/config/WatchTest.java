package io.zab.recipes.config;

import static io.zab.recipes.config.Values.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.ResultLostException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.OnClients;
import io.zab.recipes.internal.ScriptedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Watches and the change log under scripted faults. Node 1 writes and node 2 watches. */
class WatchTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ConfigStore writer = cluster.zab(1).config();
    private final ConfigStore watched = cluster.zab(2).config();
    private final RecordingWatcher watcher = new RecordingWatcher();

    private long put(String key, String value) {
        return cluster.await(writer.put(key, bytes(value)));
    }

    private Watch watch(String prefix) {
        Watch watch = watched.watch(prefix, watcher);
        cluster.run();
        return watch;
    }

    private List<String> callsAfter(long revision, String prefix) {
        RecordingWatcher late = new RecordingWatcher();
        Watch watch = watched.watch(prefix, revision, late);
        cluster.run();
        watch.close();
        return late.calls;
    }

    private void writeRevisions(int count) {
        cluster.node(3).connected = false; // Saves time: no test reads from it.
        for (int i = 0; i < count; i++) {
            put("other", "");
        }
    }

    /** Each write logs the old and the new value, so 33 of them exceed the 16 MiB of the change log. */
    private void writeLargeValues(int count) {
        for (int i = 0; i < count; i++) {
            cluster.await(writer.put("other", new byte[Limits.VALUE_BYTES]));
        }
    }

    @Test
    void eachCallCarriesOneWholeRevisionOfThePrefix() {
        put("a/1", "x");
        put("b/1", "x");
        Watch watch = watch("a/");

        cluster.await(writer.txn()
                .put("a/3", bytes("z"))
                .put("b/2", bytes("z"))
                .delete("a/1")
                .put("a/2", bytes("y"))
                .commit());
        put("b/1", "y");
        cluster.await(writer.compareAndSet("a/2", 1, bytes("refused")));
        long last = put("a/2", "z");

        assertThat(watcher.calls).containsExactly("reset a/1=x", "a/1:x>- a/2:->y a/3:->z", "a/2:y>z");
        assertThat(watch.revision()).isEqualTo(last);
    }

    @Test
    void firstResetOnALaggingNodeIncludesEveryCompletedWrite() {
        cluster.node(2).stalled = true;
        put("a", "1");

        Watch watch = watch("");
        assertThat(watcher.calls).isEmpty();
        assertThat(watch.revision()).isZero();
        cluster.node(2).stalled = false;
        cluster.run();

        assertThat(watcher.calls).containsExactly("reset a=1");
    }

    @Test
    void watchStartedWithoutAQuorumBeginsWhenItReturns() {
        cluster.node(2).connected = false;
        watch("");
        put("a", "1");
        cluster.advance(Duration.ofSeconds(25));
        assertThat(watcher.calls).isEmpty();

        cluster.node(2).connected = true;
        cluster.advance(Duration.ofSeconds(1));

        assertThat(watcher.calls).containsExactly("reset a=1");
    }

    @Test
    void watchResumesAfterARevisionWithoutRepeatingIt() {
        long first = put("a", "1");
        put("a", "2");
        long last = put("a", "3");

        assertThat(callsAfter(0, "")).containsExactly("a:->1", "a:1>2", "a:2>3");
        assertThat(callsAfter(first, "")).containsExactly("a:1>2", "a:2>3");
        assertThat(callsAfter(last, "")).isEmpty();
    }

    @Test
    void watchResumedOnALaggingNodeRepeatsNothing() {
        cluster.node(2).stalled = true;
        put("a", "1");
        watched.watch("", put("a", "2"), watcher);
        put("a", "3");

        cluster.node(2).stalled = false;
        cluster.run();

        assertThat(watcher.calls).containsExactly("a:2>3");
    }

    /** A revision that is too high can come from another cluster, or from before a backup was restored. */
    @Test
    void revisionThatTheClusterHasNotReachedGetsAReset() {
        long revision = put("a", "1");

        watched.watch("", revision + 1000, watcher);
        cluster.run();
        put("a", "2");

        assertThat(watcher.calls).containsExactly("reset a=1", "a:1>2");
    }

    @Test
    void slowWatcherGetsEveryRevisionThatIsStillInTheLog() {
        watch("");
        List<String> expected = new ArrayList<>(List.of("reset"));
        cluster.node(2).callbacksBlocked = true;
        for (int i = 0; i < 600; i++) {
            put("k" + i, "v");
            expected.add("k" + i + ":->v");
        }

        cluster.node(2).callbacksBlocked = false;
        cluster.run();

        assertThat(watcher.calls).isEqualTo(expected);
    }

    /** etcd-io/etcd 17529: a slow watcher lost events, and was not told. */
    @Test
    void watcherThatFallsBehindTheLogGetsAResetInsteadOfAGap() {
        watch("a/");
        cluster.node(2).callbacksBlocked = true;
        put("a/1", "1");
        put("a/2", "2");
        cluster.await(writer.delete("a/1"));
        writeLargeValues(33);

        cluster.node(2).callbacksBlocked = false;
        cluster.run();
        put("a/2", "3");

        assertThat(watcher.calls).containsExactly("reset", "a/1:->1", "reset a/2=2", "a/2:2>3");
    }

    /** etcd-io/etcd 18089: a watch that started at the compaction point lost a deletion there. */
    @Test
    void deletionAtTheTrimPointIsDeliveredOrReplacedByAReset() {
        long created = put("a", "1");
        long deleted = cluster.await(writer.txn().delete("a").commit()).revision();
        writeRevisions(Limits.CHANGE_LOG_REVISIONS - 1);

        assertThat(callsAfter(created - 1, "a")).containsExactly("reset");
        assertThat(callsAfter(created, "a")).containsExactly("a:1>-");
        assertThat(cluster.await(watched.history("a"))).hasSize(1);

        writeRevisions(1);

        assertThat(callsAfter(created, "a")).containsExactly("reset");
        assertThat(callsAfter(deleted, "a")).isEmpty();
        assertThat(cluster.await(watched.history("a"))).isEmpty();
    }

    @Test
    void logIsTrimmedAt16MiB() {
        put("a", "1");
        writeLargeValues(32);
        assertThat(callsAfter(0, "a")).containsExactly("a:->1");

        writeLargeValues(1);

        assertThat(callsAfter(0, "a")).containsExactly("reset a=1");
    }

    @Test
    void trimmingADeletionKeepsAKeyThatWasWrittenAgain() {
        put("a", "1");
        cluster.await(writer.delete("a"));
        put("a", "2");

        writeLargeValues(33);

        assertThat(cluster.await(watched.history("a"))).extracting(Values::text).containsExactly("2", "1");
    }

    @Test
    void revisionLargerThanTheLogBecomesAReset() {
        Txn deleteAll = writer.txn();
        for (int key = 0; key < 7; key++) {
            long first = cluster.await(writer.put("a/" + key, new byte[Limits.VALUE_BYTES]));
            for (long current = first; current < first + 9; current++) {
                assertThat(cluster.await(writer.rollback("a/" + key, first, current)))
                        .isTrue();
            }
            deleteAll.delete("a/" + key);
        }
        watch("a/");

        cluster.await(deleteAll.commit());

        assertThat(watcher.calls).hasSize(2).endsWith("reset");
    }

    @Test
    void watcherOfAQuietPrefixIsNotResetByTrimming() {
        watch("a");
        writeLargeValues(33);

        put("a", "1");

        assertThat(watcher.calls).containsExactly("reset", "a:->1");
    }

    @Test
    @OnClients.Skip("The cluster stores the results of a client")
    void snapshotCatchUpDeliversTheSkippedRevisions() throws Exception {
        watch("a");
        put("a", "1");
        cluster.node(2).stalled = true;
        put("a", "2");
        cluster.await(writer.delete("a"));
        CompletableFuture<Long> own = watched.put("a", bytes("3"));
        cluster.run();

        cluster.node(2).catchUpBySnapshot();
        put("a", "4");

        assertThat(watcher.calls).containsExactly("reset", "a:->1", "a:1>2", "a:2>-", "a:->3", "a:3>4");
        assertThatThrownBy(own::join).hasCauseInstanceOf(ResultLostException.class);
    }

    @Test
    void snapshotCatchUpPastTheTrimPointGivesAReset() throws Exception {
        watch("a");
        cluster.node(2).stalled = true;
        put("a", "1");
        writeLargeValues(33);

        cluster.node(2).catchUpBySnapshot();

        assertThat(watcher.calls).containsExactly("reset", "reset a=1");
    }

    @Test
    void watchContinuesAfterTheWatcherThrows() {
        RecordingWatcher throwing = new RecordingWatcher() {
            @Override
            public void onChanges(List<Change> changes) {
                super.onChanges(changes);
                throw new IllegalStateException("thrown by the test");
            }
        };
        put("a", "1");
        put("a", "2");

        watched.watch("", 0, throwing);
        put("a", "3");

        assertThat(throwing.calls).containsExactly("a:->1", "a:1>2", "a:2>3");
    }

    @Test
    void closedWatchDeliversNothingMore() {
        Watch watch = watch("");
        cluster.node(2).callbacksBlocked = true;
        put("a", "1");

        watch.close();
        watch.close();
        cluster.node(2).callbacksBlocked = false;
        put("a", "2");

        assertThat(watcher.calls).containsExactly("reset");
    }

    @Test
    void watchClosedBeforeItsFirstResetHasNoRevision() {
        put("a", "1");
        cluster.node(2).callbacksBlocked = true;
        Watch watch = watch("");

        watch.close();
        cluster.node(2).callbacksBlocked = false;
        cluster.run();

        assertThat(watcher.calls).isEmpty();
        assertThat(watch.revision()).isZero();
    }

    @Test
    void watchResumesWithTheResetThatClosingItsNodeHasDropped() {
        long seen = put("a", "1");
        put("a", "2");
        writeLargeValues(33);
        cluster.node(2).callbacksBlocked = true;
        Watch watch = watched.watch("a", seen, watcher);

        cluster.zab(2).process().close("the node is closed");
        cluster.node(2).callbacksBlocked = false;
        cluster.run();
        cluster.zab(3).config().watch("a", watch.revision(), watcher);
        cluster.run();

        assertThat(watcher.calls).containsExactly("reset a=2");
    }

    @Test
    void watchClosedByItsWatcherResumesAfterThatCall() {
        AtomicReference<Watch> watch = new AtomicReference<>();
        List<Long> revisionsInCall = new ArrayList<>();
        RecordingWatcher closing = new RecordingWatcher() {
            @Override
            public void onChanges(List<Change> changes) {
                super.onChanges(changes);
                watch.get().close();
                revisionsInCall.add(watch.get().revision());
            }
        };
        long first = put("a", "1");
        put("b", "1");

        watch.set(watched.watch("a", 0, closing));
        put("a", "2");

        assertThat(closing.calls).containsExactly("a:->1");
        assertThat(revisionsInCall).containsExactly(first);
        assertThat(watch.get().revision()).isEqualTo(first);
        assertThat(callsAfter(first, "a")).containsExactly("a:1>2");
    }

    @Test
    void idleWatchFollowsOtherWritesUntilItIsClosed() {
        Watch watch = watch("a");
        writeLargeValues(33);
        long last = put("b", "1");
        cluster.advance(Duration.ofSeconds(1)); // A client learns of unrelated writes from its next ping.

        assertThat(watch.revision()).isEqualTo(last);

        watch.close();
        put("a", "1");

        assertThat(watch.revision()).isEqualTo(last);
        assertThat(callsAfter(last, "a")).containsExactly("a:->1");
    }

    @Test
    void revisionStaysBeforeAChangeThatWaitsForTheExecutor() {
        Watch watch = watch("a");
        long before = put("b", "1");
        cluster.node(2).callbacksBlocked = true;

        put("a", "1");
        put("b", "2");

        assertThat(watch.revision()).isEqualTo(before);
    }

    @Test
    void slowWatcherIsNotResetBecauseOfOtherKeys() {
        watch("a");
        cluster.node(2).callbacksBlocked = true;
        put("a", "1");
        writeLargeValues(33);
        put("a", "2");

        cluster.node(2).callbacksBlocked = false;
        cluster.run();

        assertThat(watcher.calls).containsExactly("reset", "a:->1", "a:1>2");
    }

    @Test
    @OnClients.Skip("A client checks each watch on the callback executor after it reconnects")
    void snapshotCatchUpAdvancesAnIdleWatchWithoutACallback() throws Exception {
        Watch watch = watch("a");
        cluster.node(2).stalled = true;
        long last = put("b", "1");
        cluster.node(2).callbacksBlocked = true;

        cluster.node(2).catchUpBySnapshot();

        assertThat(watch.revision()).isEqualTo(last);
    }

    @Test
    void writeReachesTheWatchesOfAllItsPrefixesAndNoOthers() {
        Map<String, RecordingWatcher> watchers = new TreeMap<>();
        for (String prefix : List.of("", "a", "a/", "a/a", "a/b", "a/b/", "a/bc", "a/c", "b")) {
            watchers.put(prefix, new RecordingWatcher());
            watched.watch(prefix, 0, watchers.get(prefix));
        }

        put("a/b", "1");

        watchers.values().removeIf(each -> each.calls.isEmpty());
        assertThat(watchers).containsOnlyKeys("", "a", "a/", "a/b");
    }

    @Test
    void watchersCopyEqualsTheStoreAtEachRevisionUnderRandomFaults() throws Exception {
        Map<Long, List<Entry>> seen = new TreeMap<>();
        List<Long> revisions = new ArrayList<>();
        RecordingWatcher copying = new RecordingWatcher() {
            @Override
            public void onChanges(List<Change> changes) {
                super.onChanges(changes);
                revisions.add(changes.get(0).revision());
                seen.put(changes.get(0).revision(), List.copyOf(copy.values()));
            }
        };
        watched.watch("", 0, copying);
        Map<Long, List<Entry>> stored = new TreeMap<>();
        Random random = new Random(1);
        for (int step = 0; step < 400; step++) {
            Txn txn = writer.txn();
            for (int left = random.nextInt(4); left > 0; left--) {
                String key = "k" + random.nextInt(6);
                txn = random.nextInt(3) == 0 ? txn.delete(key) : txn.put(key, bytes("" + step));
            }
            long revision = cluster.await(txn.commit()).revision();
            if (revision != 0) {
                stored.put(revision, cluster.await(writer.list("", "", 10)));
            }
            switch (random.nextInt(12)) {
                case 0 -> cluster.node(2).stalled = true;
                case 1 -> cluster.node(2).catchUpBySnapshot();
                case 2 -> cluster.node(2).callbacksBlocked ^= true;
                case 3 -> cluster.elect(random.nextBoolean() ? 1 : 3);
                default -> {}
            }
        }
        cluster.node(2).stalled = false;
        cluster.node(2).callbacksBlocked = false;
        cluster.run();

        assertThat(revisions).containsExactlyElementsOf(stored.keySet());
        assertThat(seen).isEqualTo(stored);
        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }
}
