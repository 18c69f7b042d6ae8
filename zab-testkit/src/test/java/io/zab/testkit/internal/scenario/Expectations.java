package io.zab.testkit.internal.scenario;

import io.zab.Zxid;
import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.model.ModelBatch;
import io.zab.testkit.internal.model.ModelPeer;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/**
 * Checks {@code expect} commands. Recorded output can be regenerated when the code changes, but a failed expectation
 * always fails the scenario.
 */
final class Expectations {
    private final ScenarioEnvironment world;

    Expectations(ScenarioEnvironment world) {
        this.world = world;
    }

    void check(CommandArguments words) {
        if (!holds(words)) {
            StringBuilder all = new StringBuilder();
            for (ScenarioPeer actor : world.actors.values()) {
                ModelPeer peer = world.model().peer(actor.id);
                all.append("\n  ").append(StateFormat.role(actor)).append(", ").append(peer);
            }
            throw new IllegalStateException(
                    "expected: " + words + "; but " + world.model().committed() + " is committed, and" + all);
        }
    }

    private boolean holds(CommandArguments words) {
        return switch (words.at(0)) {
            case "committed" -> isCommitted(words.zxid(1));
            case "uncommitted" -> !isCommitted(words.zxid(1));
            case "agreement" -> allAgree();
            case "voters" ->
                world.model()
                        .voterSets()
                        .possible()
                        .equals(Collections.singleton(CommandArguments.parseIds(words.at(1))));
            default -> peer(world.actor(words.number(0)), words.rest());
        };
    }

    private boolean peer(ScenarioPeer actor, CommandArguments words) {
        return switch (words.at(0)) {
            case "holds" -> holds(actor, words.zxid(1));
            case "lacks" -> lacks(actor, words.zxid(1));
            case "knows" -> actor.live().status().committed().equals(words.zxid(1));
            case "applied" -> actor.live().status().applied().equals(words.zxid(1));
            case "change" -> actor.change.equals(words.at(1));
            case "ready" -> actor.live().status().ready();
            case "unready" -> !actor.live().status().ready();
            default -> StateFormat.role(actor).equals(words.toString());
        };
    }

    /** Whether the record is durable at the peer. */
    private boolean holds(ScenarioPeer actor, Zxid zxid) {
        ModelBatch batch = world.model().endingWith(zxid);
        return batch != null && world.model().peer(actor.id).durable().contains(batch);
    }

    /** Whether the record is absent from the peer's log, counting pending appends and truncations. */
    private boolean lacks(ScenarioPeer actor, Zxid zxid) {
        ModelBatch batch = world.model().endingWith(zxid);
        return batch == null || !world.model().peer(actor.id).submitted().contains(batch);
    }

    private boolean isCommitted(Zxid zxid) {
        ModelBatch batch = world.model().endingWith(zxid);
        return batch != null && world.model().isCommitted(batch);
    }

    /**
     * Whether all running peers have stored, committed and applied the whole committed history. The invariants compare
     * their states.
     */
    private boolean allAgree() {
        Zxid committed = world.model().committed().last();
        for (ScenarioPeer actor : world.actors.values()) {
            @Nullable PeerStatus status = actor.process == null ? null : actor.process.status();
            if (status != null
                    && !(status.durable().equals(committed)
                            && status.last().equals(committed)
                            && status.committed().equals(committed)
                            && status.applied().equals(committed))) {
                return false;
            }
        }
        return true;
    }
}
