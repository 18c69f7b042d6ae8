package io.zab.record.update;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.record.state.Chain;
import io.zab.record.state.Patch;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Sends a chain of generated batches past another node's writes, and repeats each winner on a {@code TreeMap}. Its conflicts are much
 * denser than the simulator's, and its keys are decimals, whose equal values can have different bytes.
 */
class GeneratedRangesTest {
    private static final int SEEDS = Integer.getInteger("seeds", 4000);

    record Store(NavigableMap<BigDecimal, Integer> map) {}

    /** The same seed and map give the same accesses. It returns all that it has seen. */
    private record Program(long seed, int keys, int kinds) implements Function<Store, String> {
        @Override
        public String apply(Store store) {
            SplittableRandom random = new SplittableRandom(seed);
            StringBuilder seen = new StringBuilder();
            for (int left = random.nextInt(3); left >= 0; left--) {
                seen.append(access(store.map(), random, seen.toString().hashCode()))
                        .append(';');
            }
            return seen.toString();
        }

        private BigDecimal key(SplittableRandom random) {
            return BigDecimal.valueOf(random.nextInt(keys)).setScale(random.nextInt(2));
        }

        private Object access(NavigableMap<BigDecimal, Integer> map, SplittableRandom random, int value) {
            BigDecimal key = key(random);
            BigDecimal high = key.add(BigDecimal.valueOf(random.nextInt(keys)));
            NavigableMap<BigDecimal, Integer> range = switch (random.nextInt(4)) {
                case 0 -> map.headMap(key, random.nextBoolean());
                case 1 -> map.tailMap(key, random.nextBoolean());
                case 2 -> map.subMap(key, random.nextBoolean(), high, random.nextBoolean());
                default -> map;
            };
            NavigableMap<BigDecimal, Integer> view = random.nextBoolean() ? range : range.descendingMap();
            return switch (random.nextInt(kinds)) {
                case 0 -> map.put(key, value);
                case 1 -> map.remove(key);
                case 2 -> {
                    view.clear();
                    yield "";
                }
                case 3 -> view.size();
                case 4 -> view.isEmpty();
                case 5 -> view.ceilingKey(key(random));
                case 6 -> view.lowerEntry(key(random));
                case 7 -> view.pollFirstEntry();
                case 8 -> view.entrySet().stream().limit(2).toList();
                case 9 -> view.values().removeIf(each -> each != 7);
                case 10 -> view.toString();
                default -> map.get(key);
            };
        }
    }

    private int wins;
    private int losses;

    @Test
    void everyWinnerSawWhatItWouldSeeAtItsPlaceInTheLog() {
        for (int seed = 0; seed < SEEDS; seed++) {
            check(seed);
        }

        assertThat(wins).isGreaterThan(SEEDS / 4);
        assertThat(losses).isGreaterThan(SEEDS / 8);
    }

    private void check(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int keys = random.nextInt(8) == 0 ? 60 : 7;
        int kinds = random.nextBoolean() ? 4 : 12;
        Commands<Store> commands = new Commands<>(Store.class);
        Store model = new Store(new TreeMap<>());
        random.ints(2L * keys, 0, keys).forEach(key -> model.map().put(BigDecimal.valueOf(key), key));
        commands.write(all -> model.map().entrySet().stream()
                .map(each -> all.map().put(each.getKey(), each.getValue()))
                .toList());

        List<Batch<Store>> batches = new ArrayList<>();
        List<List<Program>> programs = new ArrayList<>();
        List<Attempt<Store>> attempts = new ArrayList<>();
        for (int id = 0, last = random.nextInt(3); id <= last; id++) {
            programs.add(Stream.generate(() -> new Program(random.nextLong(), keys, kinds))
                    .limit(random.nextInt(1, 4))
                    .toList());
            Batch<Store> batch = commands.run(List.copyOf(batches), programs.getLast());
            batches.add(batch);
            attempts.add(new Attempt<>(commands.patchOf(batch, id), batch.layer, batch.runs, 0, 0));
        }
        for (int id = 0; id < attempts.size(); id++) {
            if (id == 0 || random.nextBoolean()) {
                Program foreign = new Program(random.nextLong(), keys, random.nextInt(2, 4));
                commands.write(foreign);
                var _ = foreign.apply(model);
            }
            checkUnapplied(
                    seed,
                    commands,
                    attempts.subList(id, attempts.size()),
                    programs.subList(id, programs.size()),
                    model);
            if (!commands.apply(attempts.get(id).patch)) {
                losses++;
                return;
            }
            wins++;
            repeat(seed, attempts.get(id), programs.get(id), model);
            assertThat(commands.read().map().toString())
                    .as("seed %d", seed)
                    .isEqualTo(model.map().toString());
        }
    }

    /** A further batch may build on the commands in flight only while they are current. */
    private static void checkUnapplied(
            int seed,
            Commands<Store> commands,
            List<Attempt<Store>> attempts,
            List<List<Program>> programs,
            Store model) {
        Patch first = attempts.getFirst().patch;
        Chain own = commands.head.chainOf(first, 1);
        Overlay earlier = new Overlay(commands.head);
        Store ahead = new Store(new TreeMap<>(model.map()));
        for (int at = 0; at < attempts.size() && attempts.get(at).isCurrent(earlier, own); at++) {
            repeat(seed, attempts.get(at), programs.get(at), ahead);
            earlier.push(attempts.get(at).layer);
        }
    }

    private static void repeat(int seed, Attempt<Store> attempt, List<Program> programs, Store model) {
        for (int at = 0; at < programs.size(); at++) {
            assertThat(attempt.runs().get(at).outcome())
                    .as("seed %d", seed)
                    .isEqualTo(new Outcome.Returned(programs.get(at).apply(model)));
        }
    }
}
