package io.zab.testkit.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.sim.Fault;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OptionsTest {
    private static final int SEEDS = 4000;

    @Test
    void clusterSizeIsOneToSevenAndUsuallyThreeOrFive() {
        Map<Integer, Integer> seeds = new TreeMap<>();
        LongStream.rangeClosed(1, SEEDS).forEach(seed -> seeds.merge(options(seed).peers, 1, Integer::sum));
        assertThat(seeds).containsOnlyKeys(1, 2, 3, 4, 5, 6, 7);
        assertThat(seeds.get(3)).isBetween(SEEDS * 4 / 10, SEEDS * 6 / 10);
        assertThat(seeds.get(5)).isBetween(SEEDS / 10, SEEDS * 3 / 10);
    }

    @Test
    void eachFaultIsEnabledIndependentlyInHalfOfTheSeeds() {
        Map<Fault, Integer> on = new EnumMap<>(Fault.class);
        for (long seed = 1; seed <= SEEDS; seed++) {
            int[] weights = options(seed).faultWeights;
            for (Fault fault : Fault.values()) {
                boolean withThePrevious = fault.ordinal() == 0 || weights[fault.ordinal() - 1] > 0;
                on.merge(fault, weights[fault.ordinal()] > 0 && withThePrevious ? 1 : 0, Integer::sum);
            }
        }
        on.remove(Fault.HEAL); // HEAL is always enabled.
        on.remove(Fault.values()[Fault.HEAL.ordinal() + 1]);
        on.remove(Fault.values()[0]);
        assertThat(on).allSatisfy((_, seeds) -> assertThat(seeds).isBetween(SEEDS / 5, SEEDS * 3 / 10));
    }

    @Test
    void chosenFaultsEnableOnlyThoseAndHeal() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(chosen(seed)).containsExactly(Fault.HEAL);
            assertThat(chosen(seed, Fault.KILL)).containsExactly(Fault.KILL, Fault.HEAL);
        }
    }

    private static List<Fault> chosen(long seed, Fault... faults) {
        Options options = new Options(seed, 3, 1, Reduction.NONE, new Setup(0, 0, Set.of(faults), true));
        assertThat(options.trigger).isNull();
        return Arrays.stream(Fault.values())
                .filter(fault -> options.faultWeights[fault.ordinal()] > 0)
                .toList();
    }

    @Test
    void someSeedsTurnTheTransferOnPoorLinksOffOrHaveUntimedPings() {
        List<Options> all =
                LongStream.rangeClosed(1, SEEDS).mapToObj(OptionsTest::options).toList();

        assertThat(all).filteredOn(options -> !options.transfersOnPoorLinks).hasSizeBetween(SEEDS / 10, SEEDS / 6);
        assertThat(all).filteredOn(options -> options.untimed != 0).hasSizeBetween(SEEDS / 10, SEEDS / 6);
    }

    @Test
    void runWithBadLinksAlwaysTransfersAndTimesAllPings() {
        for (long seed = 1; seed <= 100; seed++) {
            Options options = Options.withBadLinks(seed, 0, 1, Reduction.NONE);
            assertThat(options.transfersOnPoorLinks).isTrue();
            assertThat(options.untimed).isZero();
        }
    }

    @Test
    void toStringShowsSeedAndDerivedOptions() {
        assertThat(options(17).toString()).startsWith("seed=17 peers=").contains("faults every", "clocks within");
    }

    private static Options options(long seed) {
        return new Options(seed, 0, 1);
    }
}
