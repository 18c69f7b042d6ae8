package io.zab.recipes.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.ScriptedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SchedulerTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final RecipeProcess process = cluster.zab(2).process();

    @Test
    void pollReleasesTheMonitorBetweenSlicesOfDueActions() {
        List<Integer> ran = new ArrayList<>();
        IntStream.range(0, 100)
                .forEach(number -> process.scheduler().after(0, () -> {
                    cluster.jump(Duration.ofMillis(1));
                    ran.add(number);
                }));

        long pause = process.poll();

        assertThat(ran).hasSize(5);
        assertThat(pause).isBetween(1L, Duration.ofMillis(1).toNanos());
        IntStream.range(1, 20).forEach(_ -> process.poll());
        assertThat(ran).isEqualTo(IntStream.range(0, 100).boxed().toList());
    }
}
