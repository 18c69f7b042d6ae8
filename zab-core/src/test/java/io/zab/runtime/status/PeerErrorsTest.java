package io.zab.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerErrorsTest {
    @Test
    void burstOfRefusedObserversIsBoundedWithoutARoundOfTheProtocol() {
        PeerErrors errors = new PeerErrors();

        IntStream.rangeClosed(101, 200).forEach(id -> errors.recordUnreachable(PeerId.of(id), "refused"));

        assertThat(IntStream.rangeClosed(101, 200).filter(id -> errors.of(PeerId.of(id)) != null))
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(185, 200).boxed().toList());
    }
}
