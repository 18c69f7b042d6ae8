package io.zab.testkit.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.testkit.TestSize;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BackupRollbackRunTest {
    private static final int SEEDS = TestSize.of(200, 1000);

    @Test
    void peersNeverServeDifferentHistoriesAndACompatibleMajorityServes() {
        Optional<String> failure = LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .mapToObj(seed -> {
                    String problem = BackupRollbackRun.check(seed, 3 + (int) (seed % 2) * 2);
                    return problem == null ? null : "seed " + seed + ": " + problem;
                })
                .filter(Objects::nonNull)
                .findFirst();
        assertThat(failure).isEmpty();
    }
}
