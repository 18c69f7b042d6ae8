package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Heap;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.TracedOffer;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.queue.OfferForecast;
import io.zab.recipes.internal.process.queue.OfferTally;
import io.zab.recipes.internal.process.queue.PreparedOffer;
import io.zab.recipes.internal.process.queue.QueueHandle;
import io.zab.recipes.internal.state.ReplicatedState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Generated offers fill a generated limit. The forecast must agree with the state, and traces must change neither. */
class OfferCostTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final int OFFERS = 120;

    private record Send(String queue, int bytes, OfferOptions options, String trace) {}

    /** The limits and offers of one seed. The limits admit between a few of the offers and all of them. */
    private static final class Case {
        final List<BudgetCommand> limits = new ArrayList<>();
        final List<Send> sends;
        final Random random;
        QueueOptions bounds = QueueOptions.defaults();

        Case(int seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            int queues = 1 + random.nextInt(random.nextBoolean() ? 2 : 40);
            int bytesMax = seed % 8 == 0 ? 200_000 : 1 + random.nextInt(600);
            sends = Stream.generate(() -> send(queues, bytesMax)).limit(OFFERS).toList();
            long all = OFFERS * (600L + bytesMax / 2);
            do {
                long bytes = all / 10 + random.nextLong(all);
                switch (random.nextInt(7)) {
                    case 0 -> limits.add(new BudgetCommand.SetBudget(bytes));
                    case 1, 2 -> limits.add(new BudgetCommand.SetQuota("shop", bytes / 2));
                    case 3, 4 -> limits.add(new BudgetCommand.ReportHeap(new Heap(bytes, 0)));
                    case 5 -> bounds = bounds.maxBytes(bytes / queues).maxMessages(1 + OFFERS / queues);
                    default -> bounds = bounds.maxKeys(1 + random.nextInt(20));
                }
            } while (random.nextInt(3) == 0);
        }

        private Send send(int queues, int bytesMax) {
            int queue = random.nextInt(queues);
            OfferOptions options = switch (random.nextInt(3)) {
                case 0 -> OfferOptions.defaults().delay(DAY);
                case 1 -> OfferOptions.defaults().deliverAt(ScriptedCluster.START.plus(DAY));
                default -> OfferOptions.defaults();
            };
            return new Send(
                    (queue == 1 ? "mail:" : queue == 2 ? "" : "shop:") + "orders".repeat(1 + queue % 5) + queue,
                    random.nextInt(bytesMax),
                    random.nextInt(3) == 0 ? options.key("key" + random.nextInt(200)) : options,
                    "t".repeat(1 + random.nextInt(TracedOffer.TRACE_CHARS_MAX)));
        }

        ScriptedCluster start() {
            ScriptedCluster cluster = new ScriptedCluster();
            cluster.node(3).connected = false;
            limits.forEach(limit -> cluster.await(cluster.zab(1).process().submit(null, limit, done -> done)));
            return cluster;
        }

        List<PreparedOffer> prepare(Engine zab, boolean traced) {
            return sends.stream()
                    .map(send -> {
                        var queue = (QueueHandle<byte[]>) zab.queue(send.queue(), Codec.bytes(), bounds);
                        PreparedOffer offer = queue.prepareOffer(new byte[send.bytes()], send.options());
                        offer.setTrace(traced ? send.trace() : "");
                        return offer;
                    })
                    .toList();
        }
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("zab.offer.seeds", 60));
    }

    private static boolean isStored(ScriptedCluster cluster, PreparedOffer offer) {
        CompletableFuture<Long> result = offer.submit();
        cluster.advanceUntil(result);
        Throwable failure = result.handle((_, thrown) -> thrown).join();
        assertThat(failure == null || failure instanceof LimitExceededException)
                .as("%s", failure)
                .isTrue();
        return failure == null;
    }

    private static int storeUntilRefused(ScriptedCluster cluster, List<PreparedOffer> offers) {
        int stored = 0;
        while (stored < offers.size() && isStored(cluster, offers.get(stored))) {
            stored++;
        }
        return stored;
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void sameOffersFitWithAndWithoutTracesAndTheTracesStayWithinTheLimits(int seed) throws IOException {
        Case given = new Case(seed);
        ScriptedCluster plain = given.start();
        ScriptedCluster traced = given.start();
        List<PreparedOffer> withoutTraces = given.prepare(plain.zab(1), false);
        List<PreparedOffer> withTraces = given.prepare(traced.zab(1), true);
        ReplicatedState reference = plain.node(1).recipes.state();
        ReplicatedState state = traced.node(1).recipes.state();

        for (int i = 0; i < OFFERS; i++) {
            assertThat(isStored(traced, withTraces.get(i)))
                    .as("offer %d", i)
                    .isEqualTo(isStored(plain, withoutTraces.get(i)));
            assertThat(state.usedBytes())
                    .isLessThanOrEqualTo(
                            Math.max(reference.usedBytes(), reference.budget().limit()));
            Long quota = state.budget().quotaOf("shop");
            assertThat(state.usage().of("shop")).isLessThanOrEqualTo(quota == null ? Long.MAX_VALUE : quota);
            if (i == seed % OFFERS) {
                traced.node(2).catchUpBySnapshot();
            }
        }

        assertThat(traced.node(2).snapshot()).isEqualTo(traced.node(1).snapshot());
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void nodePredictsHowManyOffersAreStored(int seed) {
        Case given = new Case(seed);
        ScriptedCluster cluster = given.start();
        List<PreparedOffer> offers = given.prepare(cluster.zab(1), true);
        List<PreparedOffer> rest =
                offers.subList(storeUntilRefused(cluster, offers.subList(0, seed % 20)), offers.size());

        int predicted = OfferForecast.of(rest, List.of(), 1).accepted();
        int stored = storeUntilRefused(cluster, rest);

        // The forecast assumes that each new queue is the first of its namespace, and that storing takes time.
        boolean heapLimits = cluster.node(1).recipes.state().budget().limitingVoter() != null;
        assertThat(predicted).isBetween(heapLimits ? stored - 1 - stored / 6 : stored, stored);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void offersThatAreAheadCountWithTheirWholeCost(int seed) {
        Case given = new Case(seed);
        ScriptedCluster cluster = given.start();
        List<PreparedOffer> offers = given.prepare(cluster.zab(1), true);
        int first = OfferForecast.of(offers, List.of(), 1).accepted() * 2 / 3;
        Map<String, OfferTally> ahead = new HashMap<>();
        offers.subList(0, first)
                .forEach(offer ->
                        ahead.computeIfAbsent(offer.queue(), OfferTally::new).add(offer, 1));

        int predicted = OfferForecast.of(offers.subList(first, OFFERS), ahead.values(), 1)
                .accepted();

        assertThat(first + predicted).isLessThanOrEqualTo(storeUntilRefused(cluster, offers));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void clientPredictsNoMoreOffersThanAreStored(int seed) {
        Case given = new Case(seed);
        ScriptedCluster cluster = given.start();
        List<PreparedOffer> offers = given.prepare(cluster.connect(2, "any").zab, true);
        cluster.run();
        OfferForecast.refresh(offers);

        int predicted = OfferForecast.of(offers, List.of(), 1).accepted();
        int stored = storeUntilRefused(cluster, offers);

        // A client does not know which limit is the lowest, nor which keys are repeats.
        assertThat(predicted).isBetween(stored / 2, stored);
    }

    private static List<PreparedOffer> prepare(Engine zab, String name, int count, int bytes) {
        var queue = (QueueHandle<byte[]>) zab.queue(name, Codec.bytes(), QueueOptions.defaults());
        return Stream.generate(() -> queue.prepareOffer(new byte[bytes], OfferOptions.defaults()))
                .limit(count)
                .toList();
    }

    private static ScriptedCluster startWith(BudgetCommand... limits) {
        ScriptedCluster cluster = new ScriptedCluster();
        for (BudgetCommand limit : limits) {
            cluster.await(cluster.zab(1).process().submit(null, limit, done -> done));
        }
        return cluster;
    }

    /** The budget holds 15 of the values. Their padding makes a heap below 5.1 MiB the lower limit. */
    @ParameterizedTest
    @CsvSource({"3500, 10", "4500, 13", "100000, 15"})
    void clientCountsPaddingOnlyAgainstTheHeap(long heapKib, int fitting) {
        ScriptedCluster cluster = startWith(
                new BudgetCommand.SetBudget(4 << 20), new BudgetCommand.ReportHeap(new Heap(heapKib << 10, 0)));
        List<PreparedOffer> offers = prepare(cluster.connect(2, "any").zab, "shop:scans", 20, (256 << 10) - 4);
        OfferForecast.refresh(offers);

        int predicted = OfferForecast.of(offers, List.of(), 1).accepted();

        assertThat(predicted).isEqualTo(storeUntilRefused(cluster, offers)).isEqualTo(fitting);
    }

    @Test
    void clientWaitsForItsServerOnlyInARefresh() {
        ScriptedCluster cluster = startWith(new BudgetCommand.SetBudget(200_000));
        List<PreparedOffer> offers = prepare(cluster.connect(2, "any").zab, "shop:scans", 3, 90_000);
        cluster.run();

        assertThat(OfferForecast.of(offers, List.of(), 1).accepted()).isEqualTo(3);
        OfferForecast.refresh(offers);
        assertThat(OfferForecast.of(offers, List.of(), 1).accepted()).isEqualTo(2);
    }

    @Test
    void storedTracesCostAClientNoOfferBesideAQuota() {
        ScriptedCluster cluster =
                startWith(new BudgetCommand.SetBudget(200_000), new BudgetCommand.SetQuota("shop", 20_000));
        while (cluster.usedBytes() < 150_000) {
            PreparedOffer offer = prepare(cluster.zab(1), "old:orders", 1, 10).get(0);
            offer.setTrace("t".repeat(TracedOffer.TRACE_CHARS_MAX));
            assertThat(isStored(cluster, offer)).isTrue();
        }
        Engine client = cluster.connect(2, "any").zab;
        List<PreparedOffer> offers = new ArrayList<>(prepare(client, "mail:out", 60, 1000));
        offers.addAll(prepare(client, "shop:orders", 5, 1000));
        OfferForecast.refresh(offers);

        assertThat(client.usedBytes()).isEqualTo(cluster.usedBytes());
        assertThat(OfferForecast.of(offers, List.of(), 1).accepted()).isEqualTo(65);
        assertThat(storeUntilRefused(cluster, offers)).isEqualTo(65);
    }
}
