package io.zab.testkit.internal.scenario;

import io.zab.Role;
import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.sim.SimProcess;
import java.util.ArrayList;
import java.util.List;

/** Formats the state of the peers for scenario output. */
final class StateFormat {
    private final ScenarioEnvironment world;

    StateFormat(ScenarioEnvironment world) {
        this.world = world;
    }

    /** Prints one line with each peer's role and the commit point. */
    void summary() {
        List<String> all = new ArrayList<>();
        for (ScenarioPeer actor : world.actors.values()) {
            all.add(actor.id + " " + role(actor));
        }
        all.add("committed " + world.model().committed().last());
        world.output.add(String.join("   ", all));
    }

    static String role(ScenarioPeer actor) {
        SimProcess process = actor.process;
        if (process == null) {
            return "down";
        }
        PeerStatus status = process.status();
        if (status.role() == Role.LEADING) {
            return status.established() ? "leading epoch " + status.epoch() : "prospective";
        }
        return status.role() == Role.FOLLOWING
                ? (status.established() ? "following " : "joining ") + status.leader()
                : "looking";
    }

    void show(CommandArguments words) {
        for (ScenarioPeer actor : world.actors.values()) {
            if (words.count() == 0 || words.number(0) == actor.id) {
                world.output.add(actor.id + ": " + full(actor));
            }
        }
    }

    private static String full(ScenarioPeer actor) {
        SimProcess process = actor.process;
        if (process == null) {
            return "down";
        }
        PeerStatus status = process.status();
        return role(actor) + "   accepted "
                + process.model().promised() + "   last "
                + status.last() + "   durable " + status.durable() + "   committed " + status.committed()
                + "   applied " + status.applied() + (status.voter() ? "" : "   does not count")
                + (status.bootstrapped() ? "" : "   not bootstrapped");
    }
}
