package io.zab.recipes.internal.node.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.node.RecipeNode;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Node 2 holds 2 MiB and has a key-value store. A service has 100 kB of settings. */
class StoreUsageTest {
    private static final long MIB = 1 << 20;

    private final ScriptedCluster cluster = new ScriptedCluster();

    private RecipeNode startWithStore(long bytes) {
        cluster.restart(2);
        cluster.node(2).heapBytes = 16 * MIB;
        RecipeNode node = RecipeNode.of(cluster.zab(2));
        node.heap().shareWithStore(() -> bytes, () -> 7);
        cluster.await(cluster.zab(2).config().put("shop:mode", new byte[100_000]));
        cluster.advance(Duration.ofSeconds(5));
        return node;
    }

    private void set(BudgetCommand command) {
        cluster.await(cluster.zab(2).process().submit(null, command, _ -> true));
    }

    private static String refusal(RecipeNode node, String namespace) {
        Refusal refusal = Objects.requireNonNull(node.state().budget().check("shop", 2 * MIB, 2 * MIB));
        return new LargestUser(node).explain(refusal, namespace).message();
    }

    @Test
    void storeIsAUserThatNoPurgeDeletes() {
        Usage store = Usage.ofStore(startWithStore(MIB)).orElseThrow();

        assertThat(store).isEqualTo(new Usage("keys", "(key-value store)", false, 7, MIB));
        assertThat(store.canBePurged()).isFalse();
    }

    @Test
    void refusalForAFullHeapNamesTheStoreInEveryNamespaceAndOnEveryNode() {
        RecipeNode node = startWithStore(MIB);

        assertThat(refusal(node, "")).contains("the key-value store, with " + MIB);
        assertThat(refusal(node, "shop")).contains("key-value store").doesNotContain("shop:mode");
        assertThat(refusal(RecipeNode.of(cluster.zab(1)), "")).contains("key-value store");
        assertThat(LargestUser.omit(refusal(node, ""))).doesNotContain("key-value store");
    }

    @Test
    void refusalDoesNotBlameASmallStore() {
        assertThat(refusal(startWithStore(50_000), "")).contains("heap of voter 2", "shop:mode");
    }

    @Test
    void refusalForAQuotaOrTheBudgetDoesNotBlameTheStore() {
        RecipeNode node = startWithStore(MIB);

        set(new BudgetCommand.SetBudget(MIB / 2));
        assertThat(refusal(node, "")).contains("raise the budget", "shop:mode");
        set(new BudgetCommand.SetQuota("shop", MIB / 4));
        assertThat(refusal(node, "")).contains("raise the quota", "shop:mode");
    }
}
