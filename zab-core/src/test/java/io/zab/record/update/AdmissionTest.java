package io.zab.record.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NotAppliedException;
import io.zab.StorageLowException;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Part;
import io.zab.record.state.Patch;
import io.zab.record.state.RecordState;
import io.zab.record.state.Span;
import io.zab.record.state.StateFormat;
import io.zab.record.state.Verdict;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A proposer near the limit of the heaps, and on a low disk. */
class AdmissionTest {
    private static final Capacity.LowDisk LOW = new Capacity.LowDisk(new StorageLowException("low"), 1024);

    record Shop(Map<Integer, byte[]> orders, Map<Integer, Long> totals) {}

    private final Deque<Call> arrivals = new ArrayDeque<>();
    private final Deque<Attempt<Shop>> proposed = new ArrayDeque<>();
    private final Deque<Object> barriers = new ArrayDeque<>();
    private final List<Attempt<Shop>> won = new ArrayList<>();
    private final Node node = new Node();
    private final Proposer<Shop> proposer = new Proposer<>(RecordSchema.of(Shop.class), node, 1, 100);
    private RecordState head = RecordState.EMPTY;
    private long limit = 1 << 30;
    private int writers = 1;
    private Capacity.LowDisk lowDisk;

    @Test
    void updatesThatDoNotEnlargeARecordPassFarAboveTheLimit() {
        store(10, 100);
        limit = 0;

        assertThat(passed(
                        put(0, 100),
                        put(1, 50),
                        shop -> shop.orders().remove(2),
                        shop -> shop.orders().put(77, shop.orders().remove(3)),
                        shop -> assertThat(shop.orders()).hasSize(9),
                        shop -> {
                            shop.orders().clear();
                            shop.orders().put(0, new byte[500]);
                        }))
                .containsOnly(true);
    }

    @Test
    void updateThatFillsTheLimitExactlyPassesAndOneMoreByteDoesNot() {
        store(1, 100);
        limit = head.heapBytes() + 10;

        assertThat(passed(put(0, 111))).containsExactly(false);
        assertThat(passed(put(0, 110))).containsExactly(true);
        assertThat(head.heapBytes()).isEqualTo(limit);
    }

    @Test
    void refusalFailsNoDeletionOfItsBatchAndHidesItsWrites() {
        store(3, 100);
        limit = 0;

        assertThat(passed(
                        put(7, 100),
                        shop -> shop.orders().remove(0),
                        put(8, 100),
                        shop -> assertThat(shop.orders()).containsOnlyKeys(1, 2),
                        shop -> shop.orders().remove(1)))
                .containsExactly(false, true, false, true, true);
    }

    @Test
    void deletionInFlightMakesSpaceForTheNextUpdate() {
        store(3, 100);
        limit = head.heapBytes();
        arrivals.add(new Call(shop -> shop.orders().remove(0)));
        proposer.advance(head);

        assertThat(passed(put(7, 100), put(8, 100))).containsExactly(true, false);
    }

    @Test
    void overwritesInFlightNeverMakeAFittingUpdateFail() {
        store(1, 60_000);
        limit = 600_000;
        List<Consumer<Shop>> updates = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            updates.add(put(0, 60_000));
        }
        updates.add(put(1, 60_000));

        assertThat(passed(updates)).containsOnly(true);
    }

    @Test
    void proposerWaitsOnceItHasAddedItsShareOfTheFreeBytes() {
        limit = 30_000;
        writers = 3;
        for (int key = 0; key < 100; key++) {
            arrivals.add(new Call(put(key, 1000)));
        }
        while (proposer.advance(head) == 0) {}
        assertThat(arrivals).hasSize(90);

        settle();
        assertThat(arrivals).isEmpty();
        assertThat(head.heapBytes()).isBetween(limit - 1200, limit);
    }

    @Test
    void refusalOnAStaleStateIsWithdrawnIfAnotherNodeHasFreedSpace() {
        store(3, 100);
        limit = head.heapBytes();
        Call call = new Call(shop -> shop.totals().put(0, 1L));
        arrivals.add(call);
        proposer.advance(head);

        List<Part> clear = List.of(new Part(0, false, List.of(), List.of(Span.ALL), List.of()));
        head = head.apply(new Patch(1, false, head.revision(), 250, clear), 2, 0)
                .state();
        settle();

        assertThat(call.outcome).isInstanceOf(Outcome.Returned.class);
    }

    @Test
    void growthIsTheChangeOfTheAppliedAndTheRestoredSize() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            limit = head.heapBytes() + 400_000;
            long before = head.heapBytes();
            won.clear();
            List<Consumer<Shop>> updates = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                int key = random.nextInt(6);
                Consumer<Shop> first = random.nextInt(8) == 0
                        ? shop -> shop.orders().clear()
                        : shop -> shop.orders().remove(key);
                updates.add(first.andThen(put(random.nextInt(6), random.nextInt(20_000))));
            }
            assertThat(passed(updates)).containsOnly(true);
            assertThat(won.stream().mapToLong(each -> each.layer.growthBytes).sum())
                    .isEqualTo(head.heapBytes() - before);
        }

        var bytes = new ByteArrayOutputStream();
        StateFormat.write(head, new DataOutputStream(bytes));
        RecordState restored = StateFormat.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        assertThat(restored.table(0).paddingBytes()).isEqualTo(head.table(0).paddingBytes());
    }

    @Test
    void lowDiskPassesDeletionsAlsoIfTheyKeepATotal() {
        store(5, 100);
        assertThat(passed(shop -> shop.totals().put(0, 5L))).containsOnly(true);
        lowDisk = LOW;
        won.clear();

        assertThat(passed(
                        shop -> shop.orders().remove(0),
                        put(1, 99),
                        shop -> {
                            shop.orders().remove(2);
                            shop.totals().put(0, 3L);
                        },
                        shop -> shop.orders().put(9, shop.orders().remove(3)),
                        shop -> shop.orders().remove(99),
                        shop -> shop.orders().clear()))
                .containsExactly(true, false, true, false, true, true);
        assertThat(won).isNotEmpty().allMatch(Attempt::addsNothing);
    }

    @Test
    void commandThatStoresAValueDoesNotPassADiskThatBecomesLowLater() {
        store(1, 100);
        assertThat(passed(shop -> shop.orders().remove(0))).containsOnly(true);

        assertThat(won).extracting(Attempt::addsNothing).containsExactly(false, true);
    }

    @Test
    void lowDiskSplitsManyDeletionsAndRefusesOneThatIsTooLarge() {
        store(1500, 1);
        lowDisk = LOW;
        won.clear();
        Call all = new Call(shop -> shop.orders().keySet().removeIf(key -> key >= 300 && key % 2 == 0));
        arrivals.add(all);
        List<Consumer<Shop>> updates = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            int key = i;
            updates.add(shop -> shop.orders().remove(key));
        }

        assertThat(passed(updates)).containsOnly(true);
        assertThat(all.outcome.toString()).contains("delete fewer at a time");
        assertThat(won).hasSizeGreaterThan(1).allMatch(each -> each.command().length <= LOW.commandBytesMax());
    }

    private static Consumer<Shop> put(int key, int bytes) {
        return shop -> shop.orders().put(key, new byte[bytes]);
    }

    private void store(int orders, int bytes) {
        assertThat(passed(shop -> {
                    for (int key = 0; key < orders; key++) {
                        put(key, bytes).accept(shop);
                    }
                }))
                .containsOnly(true);
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private List<Boolean> passed(Consumer<Shop>... actions) {
        return passed(List.of(actions));
    }

    private List<Boolean> passed(List<Consumer<Shop>> actions) {
        List<Call> calls = actions.stream().map(Call::new).toList();
        arrivals.addAll(calls);
        settle();
        assertThat(calls).allMatch(call -> call.outcome != null);
        return calls.stream()
                .map(call -> call.outcome instanceof Outcome.Returned)
                .toList();
    }

    private void settle() {
        while (true) {
            while (proposer.advance(head) == 0) {}
            if (!proposed.isEmpty()) {
                Attempt<Shop> attempt = proposed.remove();
                RecordState.Applied applied = head.apply(attempt.patch, 1, 0);
                assertThat(applied.verdict()).isEqualTo(Verdict.WON);
                head = applied.state();
                won.add(attempt);
                node.answer(attempt.runs());
                proposer.onWon(attempt, 1);
            } else if (!barriers.isEmpty()) {
                proposer.onBarrier(barriers.remove(), head, null);
            } else {
                return;
            }
        }
    }

    private static final class Call implements Update<Shop> {
        private final Consumer<Shop> action;
        Outcome outcome;

        Call(Consumer<Shop> action) {
            this.action = action;
        }

        @Override
        public Object run(Shop state) {
            action.accept(state);
            return true;
        }

        @Override
        public long deadlineNanos() {
            return 10_000_000_000L;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean markSent() {
            return true;
        }

        @Override
        public void markUnsent() {}

        @Override
        public void markParked(int version) {}
    }

    private final class Node implements Driver<Shop> {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public int payloadBytesMax() {
            return 64 << 10;
        }

        @Override
        public boolean isFormat2Active() {
            return true;
        }

        @Override
        public long renewalGapNanos() {
            return 0;
        }

        @Override
        public int activeVersion() {
            return 1;
        }

        @Override
        public Capacity capacity() {
            return new Capacity(limit - head.heapBytes(), writers, _ -> new NotAppliedException("full"), lowDisk);
        }

        @Override
        public Update<Shop> poll() {
            return arrivals.poll();
        }

        @Override
        public void propose(Attempt<Shop> attempt) {
            proposed.add(attempt);
        }

        @Override
        public void readBarrier(Object token, long deadlineNanos) {
            barriers.add(token);
        }

        @Override
        public void answer(List<Run<Shop>> runs) {
            runs.forEach(run -> ((Call) run.update()).outcome = run.outcome());
        }

        @Override
        public void fail(List<Update<Shop>> updates, Throwable failure) {
            throw new AssertionError(failure);
        }
    }
}
