package io.zab.testkit.internal.exhaustive;

import io.zab.protocol.PeerStatus;
import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Say;
import java.util.List;

/** Formats a list of choices as a trace, with the status of the affected peer after each. */
final class TraceFormatter {
    private final TransitionSystem world;
    private final StringBuilder text = new StringBuilder();
    private int[] state;

    private TraceFormatter(TransitionSystem world) {
        this.world = world;
        this.state = world.initial();
    }

    /**
     * Replays the choices and returns the trace.
     *
     * @param from the first choice to print; earlier ones lead to the start state
     */
    static String of(Cluster cluster, List<Integer> choices, int from) {
        TraceFormatter formatter = new TraceFormatter(new TransitionSystem(cluster));
        for (int i = 0; i < choices.size(); i++) {
            formatter.take(choices.get(i), i - from + 1);
        }
        return formatter.text.toString();
    }

    private void take(int choice, int number) {
        String what = what(choice);
        String result;
        int actor = Choice.actor(choice);
        try {
            state = world.after(state, choice);
            result = shown(world.members().of(state[world.at().member(actor)]));
        } catch (Violation _) {
            result = "violates an invariant";
        }
        if (number > 0) {
            text.append(String.format("%4d  %-60s peer %d: %s%n", number, what, actor, result));
        }
    }

    private static String shown(Member member) {
        if (!member.isAlive()) {
            return "down";
        }
        PeerStatus status = member.peer().status();
        return status.role() + (status.leader() == null ? "" : " " + status.leader()) + " epoch " + status.epoch()
                + " accepted " + status.promisedEpoch() + " last " + status.last() + " durable " + status.durable()
                + " committed " + status.committed();
    }

    private String what(int choice) {
        int a = Choice.a(choice);
        int b = Choice.b(choice);
        return switch (Choice.kind(choice)) {
            case DELIVER -> a + " -> " + b + " " + message(a, b, Choice.n(choice));
            case OVERTAKE -> a + " -> " + b + " " + message(a, b, Choice.n(choice)) + ", overtaking";
            case SYNC -> "the disk of " + a + " syncs";
            case NOTICE -> a + " notices that its link to " + b + " is broken";
            case LINK -> a + " and " + b + " have a link";
            case START -> a + " starts";
            case CRASH ->
                a + " crashes"
                        + (world.facts(state, a).pending() == 0
                                ? ""
                                : "; of " + world.facts(state, a).pending() + " unsynced operations " + Choice.n(choice)
                                        + " survive");
            case WIPE -> a + " crashes, and its directory is emptied";
            case BREAK -> "the link between " + a + " and " + b + " breaks";
            case TIMEOUT -> "time passes at " + a;
            case SUBMIT -> "the application of " + a + " submits a request";
            case READ -> "the application of " + a + " reads";
            case CANDIDATE -> a + " declares itself a candidate";
            case FOLLOW -> a + " declares that it follows " + b;
            case TRANSFER -> a + " is asked to transfer leadership to " + b;
            case CHANGE ->
                a + " is asked to add " + Cluster.peers(b) + " and remove " + Cluster.peers(Choice.n(choice));
        };
    }

    private String message(int a, int b, int place) {
        int queue = state[world.at().queue(a, b)];
        return Say.message(world.messages().of(world.messages().content(queue)[place]));
    }
}
