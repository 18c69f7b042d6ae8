package io.zab.testkit.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.zab.testkit.TestSize;
import io.zab.testkit.internal.model.Violation;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MishandledTest {
    private static final int SEEDS = 400;

    @Test
    @Tag("long")
    void historiesNeverMixAndPeerInvariantsHoldUnderOperatorErrors() {
        List<String> broken = LongStream.rangeClosed(1, TestSize.of(100, SEEDS))
                .parallel()
                .mapToObj(seed -> {
                    Violation violation = new Mishandled(seed, null).run();
                    return violation == null ? null : "--mishandled --seed=" + seed + ": " + violation.getMessage();
                })
                .filter(Objects::nonNull)
                .toList();

        assertThat(broken).isEmpty();
    }

    /** This occurs in one of several hundred seeds. The search stops at the first. */
    @Test
    @Tag("long")
    void cloneSupersedesItsOriginalInSomeSeed() {
        assumeTrue(TestSize.isFull(), "searches hundreds of seeds; runs only at full size");
        assertThat(LongStream.rangeClosed(1, 5_000).anyMatch(seed -> trace(seed).contains("STOPPED SUPERSEDED")))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void eachOperatorErrorOccursInSomeSeed(Mishandled.FaultKind fault) {
        assertThat(LongStream.rangeClosed(1, SEEDS)
                        .anyMatch(seed -> trace(seed).lines().anyMatch(line -> line.endsWith("FAULT " + fault))))
                .isTrue();
    }

    @Test
    void sameSeedProducesSameTrace() {
        assertThat(trace(7)).isNotEmpty().isEqualTo(trace(7));
    }

    private static String trace(long seed) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new Mishandled(seed, new PrintStream(out, false, StandardCharsets.UTF_8)).run();
        return out.toString(StandardCharsets.UTF_8);
    }
}
