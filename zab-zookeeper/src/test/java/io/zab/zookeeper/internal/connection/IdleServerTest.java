package io.zab.zookeeper.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.state.State;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that the work which an idle server skips delays no timer. */
class IdleServerTest {
    private final ScriptedNode node = new ScriptedNode();

    private ScriptedSocket connect(int timeoutMillis) {
        ScriptedSocket client = node.accept().send(ClientFrames.hello(timeoutMillis));
        node.settle();
        client.welcome();
        return client;
    }

    private void assertOneSessionExpiresAfter(long millis) {
        int sessions = node.frontend.owner().sessionCount();
        node.elapse(millis - 100);
        assertThat(node.frontend.owner().sessionCount()).isEqualTo(sessions);
        node.elapse(100);
        assertThat(node.frontend.owner().sessionCount()).isEqualTo(sessions - 1);
    }

    @Test
    void eachSessionExpiresAtTheTickOfItsOwnDeadline() {
        connect(20_000);
        node.elapse(1000);
        connect(4000);
        ScriptedSocket pinging = connect(6000);

        assertOneSessionExpiresAfter(4000);
        pinging.call(ClientFrames.ping());
        assertOneSessionExpiresAfter(6000);
        assertOneSessionExpiresAfter(9000);
    }

    @Test
    void sessionGetsItsWholeTimeoutAfterItWasHeldBack() {
        ScriptedSocket client = connect(4000);
        node.elapse(500);
        node.capacity = 0;
        client.send(ClientFrames.create(1, "/a", 0));
        node.elapse(3000);
        node.capacity = Long.MAX_VALUE;
        node.elapse(3900);

        assertThat(client.closed).isFalse();
    }

    private int renewalsInTwoSeconds() {
        AtomicInteger renewals = new AtomicInteger();
        node.elapse(2000, () -> {
            renewals.addAndGet(node.barriers.size());
            node.passBarriers();
        });
        return renewals.get();
    }

    @Test
    void leaseIsRenewedAtEachTickOnlyForWritesOrShortSessions() {
        ScriptedSocket client = connect(10_000);
        assertThat(renewalsInTwoSeconds()).isEqualTo(5);

        client.send(ClientFrames.create(1, "/a", 0));
        assertThat(renewalsInTwoSeconds()).isEqualTo(20);

        connect(4000);
        assertThat(renewalsInTwoSeconds()).isEqualTo(20);
    }

    @Test
    void serverIsIdleOnlyWithALeaderAndWithoutSocketsOrSessions() {
        node.activeVersion = State.VERSION;
        node.frontend.leader().onLeading(1);
        node.elapse(200);
        assertThat(node.frontend.isIdle()).isTrue();

        ScriptedSocket client = node.accept();
        assertThat(node.frontend.isIdle()).isFalse();
        client.send(ClientFrames.hello(4000));
        node.settle();
        client.disconnect();
        assertThat(node.frontend.isIdle()).isFalse();
        node.elapse(4100);
        assertThat(node.frontend.isIdle()).isTrue();

        node.epoch = 0;
        node.elapse(100);
        assertThat(node.frontend.isIdle()).isFalse();
    }
}
