package io.zab.spring.internal.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceContextsTest {
    private static final String LONG = "x".repeat(510);

    @ParameterizedTest
    @ValueSource(strings = {"baggage", "Baggage", "tracestate", "jaeger-baggage"})
    void listKeepsTheMembersThatFitInTheirOrder(String name) {
        var encoded = TraceContexts.encode(Map.of("traceparent", "1", name, "tenant=7;p=1, cart=" + LONG + " , a=1"));

        assertThat(encoded.text().lines()).containsExactlyInAnyOrder("traceparent:1", name + ":tenant=7;p=1,a=1");
        assertThat(encoded.complete()).isFalse();
    }

    @Test
    void otherFieldIsNotSplitAtItsCommas() {
        assertThat(TraceContexts.encode(Map.of("b3", "1", "cart", "a=1,b=" + LONG))
                        .text())
                .isEqualTo("b3:1");
    }

    @Test
    void shortMemberHasPrecedenceOverALongerField() {
        var fields = Map.of("cart", "x".repeat(500), "baggage", "tenant=7,cart=" + LONG);

        assertThat(TraceContexts.encode(fields).text()).isEqualTo("baggage:tenant=7");
    }

    @Test
    void memberStaysExactlyIfItFits() {
        for (int length = 490; length < 510; length++) {
            String members = "a=1,b=" + "x".repeat(length);
            String both = "baggage:" + members;

            assertThat(TraceContexts.encode(Map.of("baggage", members + ",c=" + LONG))
                            .text())
                    .isEqualTo(both.length() <= 512 ? both : "baggage:a=1");
        }
    }
}
