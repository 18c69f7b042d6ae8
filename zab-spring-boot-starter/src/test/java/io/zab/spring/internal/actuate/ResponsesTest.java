package io.zab.spring.internal.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ResultLostException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class ResponsesTest {
    @Test
    void lostResultIsNotReportedAsNoChange() {
        var response = new Responses(UnaryOperator.identity())
                .await(null, deadline -> CompletableFuture.failedFuture(new ResultLostException("lost")));
        assertThat(response.getStatus()).isEqualTo(504);
    }
}
