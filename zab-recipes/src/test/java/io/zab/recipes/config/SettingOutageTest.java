package io.zab.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NotAppliedException;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.process.Engine;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cluster's clock moves only in {@link #getWhileTimePasses}, so any other call that waits never returns. */
@Timeout(20)
class SettingOutageTest {
    private final ScriptedCluster cluster = new ScriptedCluster();

    @BeforeEach
    void storeLimit() {
        cluster.await(cluster.zab(1).config().put("limit", "100".getBytes(UTF_8)));
    }

    private static Setting<Integer> limit(Engine zab) {
        return zab.config().setting("limit", TextCodecs.integers(), 10);
    }

    private int getWhileTimePasses(Setting<Integer> setting) throws Exception {
        FutureTask<Integer> call = new FutureTask<>(setting::get);
        Thread caller = new Thread(call);
        caller.start();
        while (!call.isDone() && caller.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        cluster.advance(Duration.ofSeconds(11));
        return call.get();
    }

    private void assertOnlyTheFirstCallWaits(Engine zab, Setting<Integer> limit) {
        assertThatThrownBy(() -> getWhileTimePasses(limit)).hasCauseInstanceOf(NotAppliedException.class);

        assertThatThrownBy(limit::error).isInstanceOf(NotAppliedException.class);
        assertThatThrownBy(limit(zab)::get).isInstanceOf(NotAppliedException.class);
        for (int call = 0; call <= 2 * Limits.CLAIMS_PER_SESSION; call++) {
            assertThatThrownBy(limit::get).isInstanceOf(NotAppliedException.class);
        }
        assertThat(zab.config().get("other"))
                .as("an operation, for which the failed calls must leave capacity")
                .isNotDone();
    }

    @Test
    void onlyTheFirstCallWaitsOnANodeThatStartsWithoutAQuorum() {
        ScriptedCluster.Node node = cluster.node(2);
        node.connected = false;
        node.caughtUp = false;
        Setting<Integer> limit = limit(node.zab);

        assertOnlyTheFirstCallWaits(node.zab, limit);

        node.connected = true;
        node.caughtUp = true;
        assertThat(limit.get()).isEqualTo(100);
    }

    @Test
    void onlyTheFirstCallWaitsOnAClientWhoseServerHasNoQuorum() throws Exception {
        cluster.node(2).connected = false;
        cluster.node(2).notReadyReason = "no quorum";
        ScriptedClient client = cluster.connect(2, "any");
        Setting<Integer> limit = limit(client.zab);

        assertOnlyTheFirstCallWaits(client.zab, limit);

        cluster.node(2).connected = true;
        cluster.node(2).notReadyReason = null;
        cluster.advance(Duration.ofSeconds(30));
        assertThat(getWhileTimePasses(limit)).isEqualTo(100);
    }
}
