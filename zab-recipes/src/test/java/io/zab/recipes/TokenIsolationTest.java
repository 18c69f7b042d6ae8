package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Origin;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.node.gateway.Rights;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens with different namespaces share application names, but none of them locks another one out. */
class TokenIsolationTest {
    private ScriptedCluster cluster = new ScriptedCluster();

    /** Starts an instance with a default name. The token lists its namespaces, separated by spaces. */
    private ScriptedClient start(String token, String application, String namespace) {
        cluster.tokens.put(token, rights(token));
        ScriptedClient client = cluster.connect(2, token);
        client.zab.process().setApplication(new Application(application, "", namespace));
        client.zab.process().setOrigin(new Origin(false));
        return client;
    }

    private static Rights rights(String namespaces) {
        return new Rights(namespaces, List.of(namespaces.split(" ")), List.of(Rights.ANY), 100);
    }

    private void lock(Engine zab, String name) {
        cluster.await(cluster.await(zab.lock(name).acquire()).release());
    }

    @ParameterizedTest
    @CsvSource({"staging, prod", "staging shared, prod shared", "staging, *"})
    void earlierInstanceDoesNotLockOutANamespaceBeyondItsToken(String staging, String prod) {
        lock(start(staging, "orders", "staging").zab, "staging:a");
        lock(start(prod, "orders", "prod").zab, "prod:a");
    }

    @Test
    void clientDoesNotLockOutANodeWithAnotherNamespace() {
        lock(start("staging", "orders", "staging").zab, "staging:a");
        cluster.zab(3).process().setApplication(new Application("orders", "", "prod"));
        lock(cluster.zab(3), "prod:a");
    }

    @ParameterizedTest
    @CsvSource({"old new, old new", "old new, new", "old, old new", "*, new"})
    void changeOfNamespaceIsRefusedIfATokenSpansBoth(String earlier, String later) {
        lock(start(earlier, "orders", "old").zab, "old:a");
        Engine next = start(later, "orders", "new").zab;
        assertThatThrownBy(() -> lock(next, "new:a")).hasMessageContaining("would not exclude each other");
    }

    @ParameterizedTest
    @CsvSource({"old new, new, true", "old, old new, true", "old, new, false"})
    void instanceLearnsOfARefusedNamespaceBeforeItsFirstClaim(String earlier, String later, boolean refused) {
        lock(start(earlier, "orders", "old").zab, "old:a");
        Engine next = start(later, "orders", "new").zab;
        Query query = new Query.NamespaceConflict(0, next.process().application());
        Supplier<Answer> readiness = () -> next.process().views().recent(query, Duration.ofSeconds(1));
        var _ = readiness.get(); // This sends the query.
        cluster.advance(Duration.ofMillis(50));
        assertThat(readiness.get().refusal() != null).isEqualTo(refused);
    }

    @Test
    void tokenThatGainsTheNewNamespaceGuardsTheChangeOnEveryNode() throws IOException {
        lock(start("old", "orders", "old").zab, "old:a");
        Engine next = start("new", "orders", "new").zab;
        lock(next, "new:a");

        cluster.tokens.put("old", rights("old new"));
        cluster.node(2).gateway().recheckTokens();
        cluster.advance(Duration.ofSeconds(5));
        cluster.node(3).catchUpBySnapshot();
        assertThatThrownBy(() -> lock(next, "new:a")).hasMessageContaining("would not exclude each other");
        assertThat(cluster.node(3).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    @Test
    void upgradeAdmitsAnInstanceThatVersion4LockedOut() {
        cluster = ScriptedCluster.atVersion(4);
        lock(start("staging", "orders", "staging").zab, "staging:a");
        Engine prod = start("prod", "orders", "prod").zab;
        assertThatThrownBy(() -> lock(prod, "prod:a")).hasMessageContaining("would not exclude each other");

        cluster.completeUpgrade();
        lock(prod, "prod:a");
    }

    @Test
    void namesakeWithAnotherTokenDoesNotKeepAJobFromItsRenamedOwner() {
        ScriptedClient old = start("prod", "orders", "prod");
        deploy(old);
        ScriptedClient renamed = start("prod", "checkout", "prod");
        deploy(renamed);
        lock(start("staging", "orders", "staging").zab, "staging:a");
        assertThat(ownerOfJob()).isEqualTo("orders");

        old.zab.process().close("the client is closed");
        old.zab.process().endSession();
        cluster.advance(Duration.ofSeconds(10));
        assertThat(ownerOfJob()).isEqualTo("checkout");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 9})
    void namespaceAtItsQuotaGetsClaimsFromVersion5AfterAnotherHasFilledTheReserve(int version) throws IOException {
        cluster = ScriptedCluster.withRulesOf(version);
        cluster.restart(3);
        cluster.node(3).heapBytes = 8 << 20;
        cluster.advance(Duration.ofSeconds(5));
        for (String namespace : List.of("prod", "staging")) {
            cluster.await(cluster.zab(1).process().submit(null, new BudgetCommand.SetQuota(namespace, 0), any -> any));
        }
        Engine staging = start("staging", "orders", "staging").zab;
        Engine prod = start("prod", "checkout", "prod").zab;
        assertThat(locksUntilRefused(staging, "staging:" + "x".repeat(500))).isBetween(300, 500);

        assertThat(List.of(
                        prod.lock("prod:a").acquire(),
                        prod.election("prod:b").withPayload("host").campaign(),
                        prod.config().register("prod:c", new byte[100]).registered()))
                .allMatch(claim -> succeeds(claim) == (version > 4));
        cluster.node(2).catchUpBySnapshot();
        assertThat(locksUntilRefused(prod, "prod:")).isBetween(version > 4 ? 80 : 0, version > 4 ? 100 : 0);
        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    /** Ends with short names, which leave no room for another lock. */
    private int locksUntilRefused(Engine zab, String prefix) {
        int count = 0;
        for (String each : List.of(prefix, prefix.substring(0, prefix.indexOf(':') + 1))) {
            while (count < 1_000 && succeeds(zab.lock(each + count).acquire())) {
                count++;
            }
        }
        return count;
    }

    private boolean succeeds(CompletableFuture<?> claim) {
        cluster.advanceUntil(claim);
        return !claim.isCompletedExceptionally();
    }

    private void deploy(ScriptedClient client) {
        client.zab
                .job("prod:report", Schedule.every(Duration.ofDays(1)), JobOptions.defaults())
                .run(_ -> {});
        cluster.advance(Duration.ofSeconds(1));
    }

    private String ownerOfJob() {
        return cluster.node(1).recipes.parts().jobs().ownerOf("prod:report").name();
    }
}
