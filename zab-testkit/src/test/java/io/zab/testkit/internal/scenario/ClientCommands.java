package io.zab.testkit.internal.scenario;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.ChangeOutcome;
import io.zab.testkit.internal.invariant.cluster.Predicates;
import io.zab.testkit.internal.invariant.peer.WatchedPeer;
import io.zab.testkit.internal.model.ModelChange;
import io.zab.testkit.internal.sim.SimProcess;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The scenario commands that act as clients. */
final class ClientCommands {
    private final ScenarioEnvironment world;

    ClientCommands(ScenarioEnvironment world) {
        this.world = world;
    }

    void propose(ScenarioPeer actor, CommandArguments words) {
        String text = words.text(0);
        SimProcess process = actor.live();
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        long number = Predicates.request(
                actor.id, process.incarnation(), process.clients().submitted());
        world.output.texts.put(number, text);
        ByteBuffer payload = ByteBuffer.allocate(Long.BYTES + bytes.length);
        process.clients().submit(payload.putLong(number).put(bytes).flip(), number, deadline(words), _ -> {});
    }

    void read(ScenarioPeer actor, CommandArguments words) {
        SimProcess process = actor.live();
        String from = words.option("from");
        Zxid atLeast = from != null ? Zxid.parse(from) : words.has("local") ? Zxid.NONE : null;
        world.output.readTexts.put(
                Predicates.request(
                        actor.id, process.incarnation(), process.clients().reads()),
                words.text(0));
        process.clients().read(0, atLeast, deadline(words), _ -> {});
    }

    void transfer(ScenarioPeer actor, CommandArguments words) {
        actor.live().clients().transfer(words.count() > 0 ? PeerId.of(words.number(0)) : null);
    }

    void change(ScenarioPeer actor, CommandArguments words) {
        SimProcess process = actor.live();
        ModelChange change = world.model().voterSets().request(process.model(), words.ids("add"), words.ids("remove"));
        actor.change = "pending";
        process.changes().submit(change, words.has("settingsUpdated"), deadline(words), outcome -> {
            String detail;
            if (outcome instanceof ChangeOutcome.Applied applied) {
                actor.change = "applied";
                detail = "voters " + applied.members().voters();
            } else if (outcome instanceof ChangeOutcome.NotApplied refused) {
                actor.change = "refused";
                detail = refused.reason();
            } else {
                actor.change = "unknown";
                detail = ((ChangeOutcome.Unknown) outcome).reason();
            }
            world.output.add(actor.id + ": " + change + " " + actor.change + ": " + detail);
        });
    }

    void leave(ScenarioPeer actor) {
        actor.live().input(WatchedPeer::leave);
    }

    private long deadline(CommandArguments words) {
        return world.now() + words.option("deadline", 1L << 30) * 1_000_000L;
    }
}
