package io.zab.spring.internal.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ResultLostException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ResponsesTest {
    @Test
    void lostResultIsNotReportedAsNoChange() {
        var response = Responses.await(null, _ -> CompletableFuture.failedFuture(new ResultLostException("lost")));
        assertThat(response.getStatus()).isEqualTo(504);
    }
}
