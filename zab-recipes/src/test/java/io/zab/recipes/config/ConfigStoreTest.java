package io.zab.recipes.config;

import static io.zab.recipes.config.Values.bytes;
import static io.zab.recipes.config.Values.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.NotAppliedException;
import io.zab.PayloadTooLargeException;
import io.zab.PeerId;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The configuration store on real nodes, without faults. Each test has its own key prefix. */
@Timeout(120)
class ConfigStoreTest {
    private static TestCluster<Coordination> cluster;

    private final ConfigStore store = cluster.get(1).config();
    private final ConfigStore remote = cluster.get(2).config();

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(Duration.ofMinutes(5)));
            builder.mount(zab.mount());
            return zab;
        });
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private long put(String key, String value) {
        return store.put(key, bytes(value)).join();
    }

    private Optional<String> get(String key) {
        return remote.get(key).join().map(Values::text);
    }

    private List<String> keys(String prefix, String afterKey, int max) {
        return remote.list(prefix, afterKey, max).join().stream()
                .map(Entry::key)
                .toList();
    }

    private static void assertFails(CompletableFuture<?> future, Class<? extends Throwable> type, String message) {
        assertThatThrownBy(future::join).cause().isInstanceOf(type).hasMessageContaining(message);
    }

    @Test
    void completedWriteIsVisibleOnAnotherNodeWithItsMetadata() {
        long revision = put("entry/a", "1");

        Entry entry = remote.get("entry/a").join().orElseThrow();

        assertThat(entry.key()).isEqualTo("entry/a");
        assertThat(text(entry)).isEqualTo("1");
        assertThat(entry.revision()).isEqualTo(revision);
        assertThat(entry.author()).isEqualTo(PeerId.of(1));
        assertThat(entry.time())
                .isBetween(Instant.now().minusSeconds(3600), Instant.now().plusSeconds(3600));
        assertThat(entry.isEphemeral()).isFalse();
        assertThat(remote.getLocal("entry/a").join()).contains(entry);
        assertThat(get("entry")).as("there are no parent nodes").isEmpty();
        assertThat(put("entry/a", "")).isGreaterThan(revision);
        assertThat(get("entry/a")).contains("");
    }

    @Test
    void callersArraysAreCopied() {
        byte[] value = bytes("1");
        Txn txn = store.txn().put("copy/a", value);
        var put = store.put("copy/b", value);
        value[0] = '2';
        txn.commit().join();
        put.join();

        remote.get("copy/a").join().orElseThrow().value()[0] = '3';

        assertThat(get("copy/a")).contains("1");
        assertThat(get("copy/b")).contains("1");
    }

    @Test
    void deleteReportsWhetherTheKeyExisted() {
        put("delete/a", "1");

        assertThat(store.delete("delete/a").join()).isTrue();
        assertThat(store.delete("delete/a").join()).isFalse();
        assertThat(get("delete/a")).isEmpty();
    }

    @Test
    void listPagesThroughAPrefixInKeyOrder() {
        List.of("list/d", "list/b", "list/", "list/c", "list/a/x", "list0", "list")
                .forEach(key -> put(key, ""));
        store.delete("list/c").join();

        assertThat(keys("list/", "", 2)).containsExactly("list/", "list/a/x");
        assertThat(keys("list/", "list/a/x", 2)).containsExactly("list/b", "list/d");
        assertThat(keys("list/", "list/d", 2)).isEmpty();
        assertThat(keys("list/", "list/", 1)).containsExactly("list/a/x");
        assertThat(keys("", "list/d", 1)).containsExactly("list0");
    }

    @Test
    void compareAndSetRequiresTheCurrentRevisionOrZeroForAnAbsentKey() {
        long old = put("cas/a", "1");
        long current = put("cas/a", "2");

        assertThat(store.compareAndSet("cas/a", old, bytes("x")).join()).isFalse();
        assertThat(store.compareAndSet("cas/a", 0, bytes("x")).join()).isFalse();
        assertThat(get("cas/a")).contains("2");
        assertThat(store.compareAndSet("cas/a", current, bytes("3")).join()).isTrue();
        store.delete("cas/a").join();
        assertThat(store.compareAndSet("cas/a", 0, bytes("4")).join()).isTrue();
        assertThat(get("cas/a")).contains("4");
    }

    @Test
    void exactlyOneOfConcurrentCompareAndSetsWins() {
        long revision = put("race/a", "");

        List<CompletableFuture<Boolean>> attempts = IntStream.range(0, 30)
                .mapToObj(i -> cluster.get(1 + i % 3).config().compareAndSet("race/a", revision, bytes("v" + i)))
                .toList();

        List<Boolean> won = attempts.stream().map(CompletableFuture::join).toList();
        assertThat(won).containsOnlyOnce(true);
        assertThat(get("race/a")).contains("v" + won.indexOf(true));
    }

    @Test
    void transactionWritesAllKeysInOneRevisionAndTheLastWriteOfAKeyCounts() {
        long revision = put("txn/old", "1");

        TxnResult result = store.txn()
                .delete("txn/old")
                .ifRevision("txn/old", revision)
                .ifAbsent("txn/a")
                .put("txn/a", bytes("1"))
                .put("txn/a", bytes("2"))
                .delete("txn/b")
                .put("txn/b", bytes("3"))
                .put("txn/c", bytes("4"))
                .delete("txn/c")
                .commit()
                .join();

        assertThat(result.succeeded()).isTrue();
        assertThat(remote.list("txn/", "", 10).join())
                .allMatch(entry -> entry.revision() == result.revision())
                .extracting(Values::text)
                .containsExactly("2", "3");
        assertThat(store.history("txn/a").join()).hasSize(1);
    }

    @Test
    void failedConditionChangesNothing() {
        put("failed/a", "1");

        TxnResult result = store.txn()
                .put("failed/b", bytes("2"))
                .delete("failed/a")
                .ifAbsent("failed/a")
                .commit()
                .join();

        assertThat(result).isEqualTo(new TxnResult(false, 0));
        assertThat(keys("failed/", "", 10)).containsExactly("failed/a");
    }

    @Test
    void transactionWithoutEffectHasNoRevision() {
        assertThat(store.txn().commit().join()).isEqualTo(new TxnResult(true, 0));
        assertThat(store.txn().delete("no-effect").commit().join()).isEqualTo(new TxnResult(true, 0));
    }

    @Test
    void ifHeldSucceedsOnlyUntilTheHoldIsReleased() {
        Hold hold = cluster.get(1).lock("guard").acquire().join();
        assertThat(store.txn()
                        .ifHeld(hold)
                        .put("held/a", bytes("1"))
                        .commit()
                        .join()
                        .succeeded())
                .isTrue();
        assertThatThrownBy(() -> remote.txn().ifHeld(hold)).isInstanceOf(IllegalArgumentException.class);

        hold.close();

        assertThat(store.txn()
                        .ifHeld(hold)
                        .put("held/a", bytes("2"))
                        .commit()
                        .join()
                        .succeeded())
                .isFalse();
        assertThat(get("held/a")).contains("1");
    }

    @Test
    void historyKeepsTenVersionsIncludingDeletions() {
        IntStream.rangeClosed(1, 12).forEach(i -> put("history/a", "" + i));
        assertThat(remote.history("history/a").join())
                .extracting(Values::text)
                .containsExactly("12", "11", "10", "9", "8", "7", "6", "5", "4", "3");

        store.delete("history/a").join();

        assertThat(remote.history("history/a").join())
                .extracting(Values::text)
                .hasSize(9)
                .startsWith("12");
        assertThat(remote.history("history/none").join()).isEmpty();
    }

    @Test
    void rollbackWritesAnOldValueAsANewRevision() {
        long first = put("rollback/a", "1");
        long second = put("rollback/a", "2");

        assertThat(remote.rollback("rollback/a", first, first).join()).isFalse();
        assertFails(remote.rollback("rollback/a", first - 1, second), NotAppliedException.class, "in its history");
        assertThat(remote.rollback("rollback/a", first, second).join()).isTrue();

        List<Entry> history = store.history("rollback/a").join();
        assertThat(history).extracting(Values::text).containsExactly("1", "2", "1");
        assertThat(history.get(0).revision()).isGreaterThan(second);
        assertThat(history.get(0).author()).isEqualTo(PeerId.of(2));
    }

    @Test
    void rollbackRestoresADeletedKey() {
        long revision = put("undelete/a", "1");
        store.delete("undelete/a").join();

        assertThat(store.rollback("undelete/a", revision, 0).join()).isTrue();
        assertThat(get("undelete/a")).contains("1");
    }

    @Test
    void typedViewEncodesAndDecodes() {
        TypedConfig<Long> numbers = store.as(Codec.longs());
        long first = numbers.put("typed/a", 1L).join();

        assertThat(numbers.get("typed/a").join()).contains(new TypedEntry<>("typed/a", 1L, first));
        assertThat(numbers.compareAndSet("typed/a", first, 2L).join()).isTrue();
        numbers.register("typed/b", 3L).registered().join();
        assertThat(numbers.getLocal("typed/a").join().orElseThrow().value()).isEqualTo(2);
        assertThat(numbers.history("typed/a").join())
                .extracting(TypedEntry::value)
                .containsExactly(2L, 1L);
        assertThat(numbers.list("typed/", "", 9).join())
                .extracting(TypedEntry::value)
                .containsExactly(2L, 3L);
    }

    @Test
    void codecFailuresFailTheFuture() {
        TypedConfig<String> broken = store.as(new Codec<String>() {
            @Override
            public void write(String value, DataOutput out) {
                throw new IllegalStateException("unwritable");
            }

            @Override
            public String read(DataInput in) {
                throw new IllegalStateException("unreadable");
            }
        });
        put("codec/a", "1");

        assertFails(store.as(Codec.longs()).get("codec/a"), UncheckedIOException.class, "\"codec/a\"");
        assertFails(store.as(Codec.strings()).put("codec/a", "\ud800"), UncheckedIOException.class, "surrogate");
        assertFails(broken.put("codec/a", "2"), UncheckedIOException.class, "unwritable");
        assertFails(broken.get("codec/a"), UncheckedIOException.class, "unreadable");
        assertThat(get("codec/a")).contains("1");
    }

    @Test
    void watcherOnAnotherNodeSeesARegistrationComeAndGo() {
        put("watch/a", "1");
        RecordingWatcher watcher = new RecordingWatcher();
        try (Watch watch = remote.watch("watch/", watcher)) {
            cluster.await("the reset", () -> !watcher.calls.isEmpty());

            Registration registration = store.register("watch/b", bytes("2"));
            long revision = registration.registered().join();
            registration.close();

            cluster.await("both changes", () -> watcher.calls.size() == 3);
            assertThat(watcher.calls).containsExactly("reset watch/a=1", "watch/b:->2", "watch/b:2>-");
            assertThat(watch.revision()).isGreaterThan(revision);
        }
    }

    @Test
    void invalidKeysAndValuesAreRefused() {
        String tooLong = "bad/" + "k".repeat(Limits.NAME_BYTES - 3);
        byte[] tooLarge = new byte[Limits.VALUE_BYTES + 1];

        for (CompletableFuture<?> call : List.of(
                store.get(""),
                store.getLocal(""),
                store.history(""),
                store.put("", bytes("1")),
                store.delete(""),
                store.compareAndSet("", 0, bytes("1")),
                store.rollback("", 1, 1),
                store.txn().put("bad/a", bytes("1")).ifAbsent("").commit())) {
            assertFails(call, IllegalArgumentException.class, "the key is empty");
        }
        assertFails(store.put(tooLong, bytes("1")), LimitExceededException.class, "513 bytes");
        assertFails(store.put("bad/\ud800", bytes("1")), IllegalArgumentException.class, "surrogate");
        assertFails(store.put("bad/a", tooLarge), LimitExceededException.class, "262145 bytes");
        assertFails(store.list("bad/", "", 0), IllegalArgumentException.class, "max is 0");
        assertThatThrownBy(() -> store.put("bad/a", null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> store.register("", bytes("1"))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> store.register("bad/a", tooLarge)).isInstanceOf(LimitExceededException.class);
        assertThatThrownBy(() -> store.watch("", -1, new RecordingWatcher())).hasMessageContaining("is -1");
        assertThat(keys("bad/", "", 10)).isEmpty();
    }

    @Test
    void transactionIsLimitedInOperationsAndBytes() {
        Txn many = store.txn();
        IntStream.range(0, 128).forEach(i -> many.put("many/" + i, bytes("1")));
        assertThat(many.commit().join().succeeded()).isTrue();
        Txn large = store.txn();
        IntStream.range(0, 4).forEach(i -> large.put("many/large" + i, new byte[Limits.VALUE_BYTES]));

        assertFails(many.delete("many/0").commit(), LimitExceededException.class, "129 operations");
        assertFails(large.commit(), PayloadTooLargeException.class, "payloadBytesMax");
        assertThat(keys("many/", "", 200)).hasSize(128);
    }
}
