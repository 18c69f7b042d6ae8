package io.zab.recipes.internal.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.MountHost;
import io.zab.PeerId;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Frame;
import io.zab.recipes.internal.format.Frames;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.ClientCommand;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.ConfigCommand;
import io.zab.recipes.internal.format.command.CounterCommand;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.SessionCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.SessionHold;
import io.zab.recipes.internal.remote.ClientViews;
import io.zab.recipes.internal.remote.Samples;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A token limits its client, and bad input closes only its own connection. */
class GatewayTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Engine node = cluster.zab(1);
    private final ScriptedClient shop;

    GatewayTest() {
        cluster.tokens.put("shop", new Rights("shop", List.of("shop"), List.of(), 2));
        shop = cluster.connect(2, "shop");
    }

    private Object send(byte[] record) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        shop.host.propose(
                record,
                MountHost.Lane.DIRECT,
                HOUR,
                (result, failure) -> outcome.complete(failure == null ? result : failure));
        return cluster.await(outcome);
    }

    private static List<Class<?>> commandTypes() {
        return Records.commandTypes().stream()
                .<Class<?>>flatMap(family -> Samples.recordsOf(family).stream())
                .toList();
    }

    @Test
    void serverThatIsNotReadyServesOnlyWhileItPassesBarriers() {
        ScriptedCluster.Node server = cluster.node(3);
        assertThat(server.gateway().checkServing()).isTrue();

        server.notReadyReason = "its heap is small";
        server.gateway().checkServing();
        cluster.run();
        assertThat(server.gateway().checkServing()).isTrue();

        server.connected = false;
        cluster.advance(ScriptedCluster.LEASE);
        assertThat(server.gateway().checkServing()).isFalse();
    }

    @Test
    void onlyCommandsOfNodesOperatorsAndOlderVersionsAreForbidden() throws Exception {
        Rights rights = new Rights("all", List.of(Rights.ANY), List.of(Rights.ANY), 1);
        assertThat(commandTypes().stream()
                        .filter(type -> CommandRules.of((Command) Samples.of(type, "", (_, _) -> null), rights)
                                .equals(CommandRules.FORBIDDEN))
                        .map(Class::getSimpleName))
                .containsExactlyInAnyOrder(
                        ("Tick Suspect Refute ReleaseGone Offer Take Plan AskTime ReportTime UpgradeCommand Release Announce"
                                        + " SetBudget SetQuota ReportHeap ForgetHeap Attach Forward Detach DetachAll Forget DeleteBatch"
                                        + " RetryNow ClearDead")
                                .split(" "));
        assertThat(send(Records.encode(new SessionCommand.Suspect(0)))).isInstanceOf(Refusal.class);
    }

    @Test
    void namesOutsideTheTokenAreRefusedAndWriteNothing() {
        cluster.await(shop.zab.lock("shop:a").acquire());
        int records = cluster.logSize();
        for (CompletableFuture<?> call : List.of(
                shop.zab.lock("mail:a").acquire(),
                shop.zab.counter("shop").addAndGet(1),
                shop.zab.config().get("shopping:a"),
                shop.zab.config().list("", "", 10),
                shop.zab.config().txn().delete("shop:a").ifAbsent("mail:a").commit(),
                shop.zab.jobControl("mail:a").status())) {
            assertThatThrownBy(() -> cluster.await(call)).hasMessageContaining("outside the namespaces [shop]");
        }
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    @Test
    void clientCannotUseTheClaimsOfOthers() {
        WorkQueue<String> mail = node.queue("mail:q", Codec.strings(), QueueOptions.defaults());
        cluster.await(mail.offer("a"));
        Delivery<String> delivery = cluster.await(mail.take(HOUR, HOUR)).orElseThrow();
        SessionHold hold = (SessionHold) cluster.await(node.lock("mail:l").acquire());

        assertThat(send(Records.encode(new QueueCommand.Ack(delivery.id(), delivery.token()))))
                .isEqualTo(false);
        assertThat(send(Records.encode(new ConfigCommand.Commit(
                        0, List.of(new ConfigCommand.Operation.IfHeld(hold.claim(), 0, hold.token()))))))
                .isEqualTo(false);
        assertThat(delivery.isValid()).isTrue();
    }

    @Test
    void refusedConnectionNamesItsCause() {
        assertThat(cluster.connect(2, "wrong").host.health().problem()).contains("no such client token");
        assertThat(cluster.connect(2, "shop").host.health().isReady()).isTrue();
        assertThat(cluster.connect(2, "shop").host.health().problem()).contains("2 connections");
        shop.zab.process().setApplication(new Application("shop", "mail", "shop"));
        shop.wire.reset();
        cluster.advance(Duration.ofSeconds(4));
        assertThat(shop.host.health().problem()).contains("\"mail\"", "app=");
    }

    @Test
    void holdSurvivesANewTokenUnlessThatLacksANamespace() {
        Hold hold = cluster.await(shop.zab.lock("shop:a").acquire());
        rotateTo(List.of("shop", "mail"));
        assertThat(hold.isValid()).isTrue();
        rotateTo(List.of("mail"));
        assertThat(hold.isValid()).isFalse();
        assertThat(cluster.await(shop.zab.lock("mail:a").acquire()).isValid()).isTrue();
    }

    private void rotateTo(List<String> namespaces) {
        cluster.tokens.remove(shop.token);
        shop.token += "+";
        cluster.tokens.put(shop.token, new Rights("next", namespaces, List.of(), 2));
        cluster.node(2).gateway().recheckTokens();
        cluster.advance(Duration.ofSeconds(4));
    }

    @Test
    void exceedingAWindowClosesOnlyThatConnection() {
        ScriptedClient other = cluster.connect(2, "any");
        byte[] add = Records.encode(new CounterCommand.Add("shop:c", 1));
        List<Function<Long, Frame>> floods = List.of(
                number -> new Frame.Ask(number, true, new Query.UsedBytes()),
                number -> new Frame.Command(1000 + number, 0, add));
        for (Function<Long, Frame> flood : floods) {
            for (long number = 1; number <= ClientCommand.WINDOW + 1; number++) {
                assertThat(shop.wire.down().isClosed()).isFalse();
                shop.wire.up().receiver.onFrame(Frames.encode(flood.apply(number)));
            }
            assertThat(shop.wire.down().isClosed()).isTrue();
            cluster.advance(Duration.ofSeconds(1));
        }
        assertThat(other.host.health().attachments()).isEqualTo(1);
    }

    @Test
    void waitingTakesOfAClientCannotGrowFarBeyondItsQuota() {
        WorkQueue<String> queue = shop.zab.queue("shop:q", Codec.strings(), QueueOptions.defaults());
        cluster.await(queue.offer("a", 0, HOUR));
        cluster.await(node.process().submit(null, new BudgetCommand.SetQuota("shop", 0), any -> any));
        var takes =
                IntStream.range(0, 300).mapToObj(_ -> queue.take(HOUR, HOUR)).toList();
        cluster.run();
        assertThat(takes).filteredOn(take -> !take.isDone()).hasSize(256);
    }

    @Test
    void arbitraryRequestsNeitherThrowNorTouchNorRevealANeighbour() throws Exception {
        ScriptedClient mail = cluster.connect(2, "any");
        SessionHold hold = (SessionHold) cluster.await(mail.zab.lock("mail:l").acquire());
        long revision = cluster.await(mail.zab.config().put("mail:k", new byte[1]));
        WorkQueue<String> queue = mail.zab.queue("mail:q", Codec.strings(), QueueOptions.defaults());
        cluster.await(queue.offer("a"));
        Delivery<String> delivery = cluster.await(queue.take(HOUR, HOUR)).orElseThrow();
        var arrival = mail.zab.barrier("mail:b", 2).arrive(HOUR);
        cluster.await(shop.zab.lock("shop:l").acquire());
        List<View> before = ClientViews.installed(mail.host);
        long used = RecipeNode.of(node).state().usage().of("mail");

        Random random = new Random(1);
        Samples.Chooser chooser = (type, component) -> {
            long session = shop.zab.process().session().id();
            List<?> choices = type.isInterface()
                    ? Samples.recordsOf(type)
                    : type.isEnum()
                            ? List.of(type.getEnumConstants())
                            : Map.<Class<?>, List<?>>of(
                                            ClaimId.class,
                                            List.of(
                                                    new ClaimId(hold.claim().session(), 1 + random.nextInt(3)),
                                                    new ClaimId(session, 100 + random.nextInt(20))),
                                            long.class,
                                            List.of(
                                                    0L,
                                                    1L,
                                                    1000L,
                                                    -1L,
                                                    Long.MAX_VALUE,
                                                    Long.MIN_VALUE,
                                                    session,
                                                    hold.claim().session(),
                                                    hold.token(),
                                                    delivery.id(),
                                                    delivery.token(),
                                                    revision),
                                            int.class,
                                            List.of(1, 1, 1, 2, 0, -1, Integer.MAX_VALUE, Integer.MIN_VALUE),
                                            boolean.class,
                                            List.of(true, false),
                                            PeerId.class,
                                            List.of(PeerId.of(1)),
                                            String.class,
                                            List.of(
                                                    "",
                                                    "shop:",
                                                    "shop:" + component,
                                                    "shop:" + random.nextInt(9),
                                                    "shop:" + "x".repeat(600),
                                                    "mail:",
                                                    "mail:l",
                                                    "mail:k",
                                                    "mail:q"))
                                    .get(type);
            return choices == null ? null : choices.get(random.nextInt(choices.size()));
        };
        var commands = commandTypes();
        int accepted = 0;
        for (int round = 0; round < 2000; round++) {
            var command = commands.get(random.nextInt(commands.size()));
            accepted += send(Records.encode((Command) Samples.of(command, "", chooser))) instanceof Refusal ? 0 : 1;
            Query query = (Query) Samples.of(Query.class, "", chooser);
            Answer answer = shop.zab.process().views().recent(query, Duration.ZERO);
            assertThat(answer.parts().toString()).doesNotContain("key=mail:", "queue=mail:", "token=" + hold.token());
            if (round % 25 == 0) {
                Frame frame = (Frame) Samples.of(Frame.class, "", chooser);
                shop.wire.up().receiver.onFrame(Frames.encode(frame));
                shop.wire.up().receiver.onFrame(new byte[] {0, (byte) random.nextInt(30), 1});
                assertThat(shop.wire.down().isClosed()).isTrue();
                shop.wire.reset();
            }
        }

        assertThat(accepted).isGreaterThan(300);
        assertThat(ClientViews.installed(mail.host)).isEqualTo(before);
        assertThat(hold.isValid() && !arrival.isDone()).isTrue();
        assertThat(RecipeNode.of(node).state().usage().of("mail")).isEqualTo(used);
        assertThat(mail.host.health().attachments()).isEqualTo(1);
        cluster.node(3).catchUpBySnapshot();
        assertThat(cluster.node(3).snapshot()).isEqualTo(cluster.node(2).snapshot());
    }
}
