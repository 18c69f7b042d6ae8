package io.zab.transport.netty.frames;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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

    @Test
    void handshakesAreComputedDuringAndAfterAShortageOfThreads() throws Exception {
        AtomicBoolean shortage = new AtomicBoolean(true);
        // A new thread copies its parent's inheritable values, and that copy throws the JVM's error.
        InheritableThreadLocal<Boolean> limit = new InheritableThreadLocal<>() {
            @Override
            protected Boolean childValue(Boolean parent) {
                if (shortage.get()) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                return parent;
            }
        };
        Handshakes handshakes = Handshakes.onOwnThreads();
        CountDownLatch during = new CountDownLatch(1);
        CountDownLatch after = new CountDownLatch(1);
        limit.set(true);
        try {
            try {
                handshakes.forSocket(() -> true).execute(during::countDown);
            } catch (OutOfMemoryError e) {
                throw new AssertionError("JUnit would end the JVM for this error", e);
            }
            shortage.set(false);
            handshakes.forSocket(() -> true).execute(after::countDown);
        } finally {
            limit.remove();
        }

        assertThat(during.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(after.await(30, TimeUnit.SECONDS)).isTrue();
    }
}
