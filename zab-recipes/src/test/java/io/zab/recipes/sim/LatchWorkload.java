package io.zab.recipes.sim;

import io.zab.recipes.latch.Latch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Counts down and awaits one latch after another, with repeated participants. */
final class LatchWorkload implements RecipeWorkload {
    private static final int COUNT = 3;

    private static final class Round {
        final String name;
        final Set<String> attempted = new TreeSet<>();
        final Set<String> confirmed = new TreeSet<>();

        Round(String name) {
            this.name = name;
        }
    }

    private record Waiter(SimNode node, Round round, CompletableFuture<Boolean> future) {}

    private final RecipeRun run;
    private final List<Waiter> waiters = new ArrayList<>();
    private Round current = new Round("latch0");
    private int rounds;

    LatchWorkload(RecipeRun run) {
        this.run = run;
    }

    @Override
    public void act(SimNode node) {
        if (current.confirmed.size() >= COUNT && run.oneIn(3)) {
            current = new Round("latch" + ++rounds);
        }
        Round round = current;
        Latch latch = node.zab().latch(round.name, COUNT);
        switch (run.random.nextInt(4)) {
            case 0 -> await(node, round, latch);
            case 1 -> readRemaining(node, round, latch);
            default -> {
                String participant = "participant" + run.random.nextInt(COUNT + 1);
                round.attempted.add(participant);
                run.expect(node, latch.countDown(participant), _ -> round.confirmed.add(participant));
            }
        }
    }

    private void await(SimNode node, Round round, Latch latch) {
        boolean patient = run.oneIn(2);
        CompletableFuture<Boolean> future = latch.await(patient ? Duration.ofDays(1) : run.anyWait());
        waiters.add(new Waiter(node, round, future));
        run.observe(
                future,
                open -> {
                    run.check(open || !patient, "LatchOpens", "a wait of a day for %s timed out", round.name);
                    if (open) {
                        run.count(Activity.LATCH_PASSES);
                        run.check(
                                round.attempted.size() >= COUNT,
                                "NoEarlyPass",
                                "%s opened for %s",
                                round.name,
                                round.attempted);
                    }
                },
                _ -> {});
    }

    private void readRemaining(SimNode node, Round round, Latch latch) {
        int most = Math.max(0, COUNT - round.confirmed.size());
        run.expect(
                node,
                latch.remaining(),
                remaining -> run.check(
                        remaining <= most && remaining >= COUNT - round.attempted.size(),
                        "Linearizable",
                        "%s misses %d participants after %s",
                        round.name,
                        remaining,
                        round.confirmed));
    }

    @Override
    public String settle() {
        waiters.removeIf(waiter -> waiter.future().isDone() || !waiter.node().isAlive());
        return waiters.stream()
                .filter(waiter -> waiter.round().confirmed.size() >= COUNT)
                .map(waiter -> waiter.node() + " still awaits the open " + waiter.round().name)
                .findFirst()
                .orElse(null);
    }
}
