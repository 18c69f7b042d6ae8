package io.zab.recipes.sim;

import io.zab.Codec;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.BarrierCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Arrives at a barrier with short waits, so that trips race with timeouts and lost sessions. */
final class BarrierWorkload implements RecipeWorkload {
    private static final Codec<BarrierCommand> COMMANDS = Codec.records(BarrierCommand.class);

    private final RecipeRun run;
    private final int parties;
    /** The peers of the arrivals that have neither tripped nor been withdrawn, according to the log. */
    private final Map<ClaimId, Integer> waiting = new TreeMap<>();
    /** By generation: the peers of the parties that have not passed yet. */
    private final Map<Long, List<Integer>> trips = new TreeMap<>();
    /** By peer: the arrivals that were cancelled, have failed or are incomplete. Only these may miss a trip. */
    private final Map<Integer, Integer> unanswered = new TreeMap<>();

    BarrierWorkload(RecipeRun run) {
        this.run = run;
        this.parties = run.random.nextInt(2, 5);
    }

    @Override
    public void act(SimNode node) {
        CompletableFuture<OptionalLong> arrival =
                node.zab().barrier("barrier", parties).arrive(run.anyWait());
        unanswered.merge(node.id(), 1, Integer::sum);
        run.expect(node, arrival, generation -> {
            unanswered.merge(node.id(), -1, Integer::sum);
            generation.ifPresent(passed -> run.check(
                    trips.containsKey(passed) && trips.get(passed).remove(Integer.valueOf(node.id())),
                    "NoEarlyPass",
                    "%s passed in generation %d without being one of its parties",
                    node,
                    passed));
        });
        if (run.oneIn(10)) {
            node.after(run.upToLeases(0.5), () -> arrival.cancel(false));
        }
    }

    @Override
    public void afterRecord(LogEntry entry) {
        waiting.keySet().removeIf(claim -> !run.reference().state().hasClaim(claim));
        if (entry.command(LogEntry.BARRIERS, COMMANDS) instanceof BarrierCommand.Arrive arrive
                && !(entry.result() instanceof Refusal)) {
            waiting.put(arrive.claim(), run.clients.homeOf(entry.proposer()));
            if (waiting.size() == parties) {
                run.count(Activity.BARRIER_TRIPS);
                trips.put(entry.zxid(), new ArrayList<>(waiting.values()));
                waiting.clear();
            }
        }
    }

    @Override
    public String settle() {
        return waiting.isEmpty() ? null : "the arrivals " + waiting + " remain";
    }

    @Override
    public void checkHistory() {
        unanswered.forEach((peer, allowed) -> {
            long missed = trips.values().stream()
                    .flatMap(List::stream)
                    .filter(peer::equals)
                    .count();
            run.check(
                    missed <= allowed,
                    "PartiesAgree",
                    "a party on peer %d timed out although it tripped the barrier",
                    peer);
        });
    }
}
