package io.zab.recipes.internal.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FailureTextTest {
    private final IOException root = new IOException("disk full");

    @Test
    void rootCauseFollowsALongWrapperWithinTheBound() {
        assertThat(FailureText.of(new Exception("x".repeat(500), new Exception("middle", root))))
                .startsWith("java.lang.Exception: xxx")
                .endsWith("; caused by java.io.IOException: disk full")
                .hasSize(FailureText.CHARS_MAX);
    }

    @Test
    void rootCauseThatTheWrapperQuotesIsNotRepeated() {
        assertThat(FailureText.of(new Exception(root))).containsOnlyOnce("disk full");
    }

    @Test
    void cycleOfCausesIsDescribed() {
        root.initCause(new Exception("wrapper", root));

        assertThat(FailureText.of(root)).contains("disk full");
    }
}
