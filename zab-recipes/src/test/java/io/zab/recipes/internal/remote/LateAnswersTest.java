package io.zab.recipes.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.config.Setting;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client does not use a default in place of an answer that has not arrived yet. */
@Timeout(60)
class LateAnswersTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ScriptedClient client;

    LateAnswersTest() {
        cluster.tokens.put("shop", new Rights("shop", List.of("shop"), List.of(), 1));
        client = cluster.connect(2, "shop");
    }

    private WorkQueue<String> inheritFrom(QueueOptions options) {
        cluster.await(cluster.zab(1).queue("shop:q", Codec.strings(), options).offer("a"));
        cluster.await(client.zab.lock("shop:l").acquire());
        client.wire.down().held = true;
        return client.zab.queue("shop:q", Codec.strings(), QueueOptions.inherited());
    }

    @Test
    void offerInheritsTheQueuesBounds() {
        var offer = inheritFrom(QueueOptions.defaults().maxMessages(1)).offer("b");
        client.wire.down().held = false;
        assertThatThrownBy(() -> cluster.await(offer)).hasMessageContaining("1 of 1 messages");
    }

    @Test
    void pauseOfTheProcessDoesNotEndTheWaitForAnAnswer() {
        putZero();
        cluster.node(2).pauseInNextWait = Duration.ofSeconds(2);

        assertThat(client.zab.usedBytes()).isPositive();
    }

    @Test
    void takeInheritsTheQueuesAttemptLimit() {
        var take = inheritFrom(QueueOptions.defaults().maxAttempts(1)).take(HOUR, HOUR);
        client.wire.down().held = false;
        assertThat(cluster.await(take)).isPresent();
        client.paused = true;
        cluster.advance(ScriptedCluster.LEASE.multipliedBy(2));
        assertThat(cluster.node(1).recipes.parts().queues().stats("shop:q").dead())
                .isEqualTo(1);
    }

    private Setting<Long> setting(String key) {
        return client.zab.config().setting(key, Codec.longs(), -1L);
    }

    private void putZero() {
        cluster.await(cluster.zab(1).config().put("shop:k", new byte[Long.BYTES]));
    }

    private <T> T blocking(Callable<T> call) throws Exception {
        return blocking(call, Duration.ZERO);
    }

    /** Runs the cluster only while the call waits. */
    private <T> T blocking(Callable<T> call, Duration wait) throws Exception {
        FutureTask<T> task = new FutureTask<>(call);
        Thread caller = new Thread(task);
        caller.start();
        while (!task.isDone()
                && caller.getState() != Thread.State.WAITING
                && caller.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        cluster.run();
        cluster.advance(wait);
        return task.get();
    }

    @Test
    void settingWaitsForItsValueAfterAnotherSettingHasFailed() throws Exception {
        putZero();
        assertThatThrownBy(() -> blocking(setting("mail:k")::get)).hasMessageContaining("outside the namespaces");
        assertThat(blocking(setting("shop:k")::get)).isZero();
    }

    @Test
    void settingFailsOnceTheTokenHasLostItsNamespace() throws Exception {
        putZero();
        Setting<Long> setting = setting("shop:k");
        assertThat(blocking(setting::get)).isZero();
        cluster.tokens.put("shop", new Rights("shop", List.of("mail"), List.of(), 1));
        cluster.node(2).gateway().recheckTokens();
        cluster.advance(ScriptedCluster.LEASE);
        assertThatThrownBy(setting::get).hasMessageContaining("outside the namespaces");
    }

    @Test
    void duringAnOutageOnlyASettingThatWasNeverReceivedFails() throws Exception {
        putZero();
        Setting<Long> received = setting("shop:absent");
        cluster.run();
        client.token = "wrong";
        client.wire.reset();
        cluster.advance(ScriptedCluster.LEASE.multipliedBy(2));
        Setting<Long> late = setting("shop:k");

        assertThatThrownBy(() -> blocking(late::get, Duration.ofSeconds(11))).hasMessageContaining("has not received");
        assertThatThrownBy(late::get).hasMessageContaining("has not received");
        assertThat(received.get()).isEqualTo(-1);
        client.token = "shop";
        cluster.advance(ScriptedCluster.LEASE);
        assertThat(blocking(late::get)).isZero();
    }

    @Test
    void settingWaitsForItsValueInAnInterruptedThread() throws Exception {
        putZero();
        Setting<Long> setting = setting("shop:k");
        assertThat(blocking(() -> {
                    Thread.currentThread().interrupt();
                    return setting.get() + " " + Thread.interrupted();
                }))
                .isEqualTo("0 true");
    }

    @Test
    void listenerGetsAChangeThatItsResetSawBeforeTheSubscription() {
        cluster.await(cluster.zab(1).config().put("shop:large", new byte[Frame.ANSWER_WINDOW_BYTES]));
        Setting<Long> setting = setting("shop:k");
        List<Long> seen = new ArrayList<>();
        setting.onChange(seen::add);
        client.wire.down().held = true;
        cluster.run();
        var filling = client.zab.config().getLocal("shop:large");
        // The watch asks for its reset behind the answer that fills the window.
        client.wire.up().held = true;
        client.wire.down().held = false;
        cluster.run();
        client.wire.down().held = true;
        client.wire.up().held = false;
        cluster.run();
        putZero();
        client.wire.down().held = false;
        cluster.await(filling);
        assertThat(seen).endsWith(0L);
    }

    @Test
    @Tag("long")
    void subscriptionEndsOnceItsSettingIsGarbage() throws Exception {
        Setting<Long> kept = setting("shop:k");
        setting("shop:dropped");
        int subscriptions = 2;
        for (int round = 0; round < 200 && subscriptions > 1; round++) {
            System.gc();
            setting("shop:k");
            cluster.run();
            subscriptions = cluster.node(2).gateway().clients().get(0).subscriptions();
        }
        assertThat(subscriptions).isEqualTo(1);
        putZero();
        assertThat(blocking(kept::get)).isZero();
    }
}
