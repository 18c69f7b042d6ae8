package io.zab.transport.netty.frames;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class HandshakesTest {
    @Test
    void begunHandshakeEndsBeforeOthersBeginAndClosedSocketsAreSkipped() {
        List<Runnable> thread = new ArrayList<>();
        List<String> computed = new ArrayList<>();
        Handshakes handshakes = new Handshakes(thread::add);
        for (String name : List.of("a", "closed", "b")) {
            Executor steps = handshakes.forSocket(() -> !name.equals("closed"));
            steps.execute(() -> {
                computed.add(name + " begins");
                steps.execute(() -> computed.add(name + " ends"));
            });
        }
        while (!thread.isEmpty()) {
            thread.remove(0).run();
        }

        assertThat(computed).containsExactly("a begins", "a ends", "b begins", "b ends");
    }
}
