package io.zab.recipes.internal.state.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.format.Kind;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RequestCodecTest {
    @Test
    void keepsWeightAndGrantTime() throws IOException {
        var request = new LockState.Request(Kind.SEMAPHORE, "a", 5, 3, 7, 9, 1_800_000_000_000L);
        RequestCodec codec = new RequestCodec();
        assertThat(codec.decode(codec.encode(request))).isEqualTo(request);
    }
}
