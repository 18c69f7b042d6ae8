package io.zab.recipes.sim;

import static io.zab.recipes.sim.LoadRun.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Hold;
import io.zab.testkit.internal.sim.SimCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Simulates a backlog of ten seconds on some of the voters, each of which holds a lock (rule L12). */
@Tag("integration")
class LeaderLagTest {
    record Case(int voters, int down, boolean busyLeader, int busyFollowers) {
        boolean halfKeepUp() {
            return 2 * (voters - down - 1 - busyFollowers) >= voters - down;
        }
    }

    static List<Case> cases() {
        List<Case> cases = new ArrayList<>();
        for (int voters : List.of(3, 5)) {
            for (int down = 0; down <= 1; down++) {
                for (int busy = 0; busy < voters - down; busy++) {
                    cases.add(new Case(voters, down, true, busy));
                    cases.add(new Case(voters, down, false, busy));
                }
            }
        }
        return cases;
    }

    @ParameterizedTest
    @MethodSource("cases")
    void busyLeaderHandsOverToTheHighestPriorityOnlyIfHalfOfTheVotersKeepUp(Case given) {
        long seed = cases().indexOf(given);
        List<Runnable> checked = new ArrayList<>();
        Consumer<LoadRun> load = run -> {
            List<LoadNode> followers = new ArrayList<>(run.nodes());
            followers.remove(run.leader);
            Collections.shuffle(followers, new Random(seed));
            List<LoadNode> busy = new ArrayList<>(followers.subList(0, given.busyFollowers()));
            List<LoadNode> idle = followers.subList(given.busyFollowers(), followers.size() - given.down());
            if (given.down() == 1) {
                run.control.powerOff(followers.get(followers.size() - 1).id());
            }
            if (given.busyLeader()) {
                busy.add(run.leader);
            }
            run.nodes().forEach(node -> node.slow = () -> busy.contains(node));
            List<CompletableFuture<Hold>> holds = busy.stream()
                    .map(node -> node.recipes.engine().lock("lock" + node.id()).acquire())
                    .toList();
            run.second = idle.isEmpty() ? run.leader : idle.get(0);
            LoadKind.writeBacklog(run, 4 * SECOND, 10 * SECOND);

            boolean handsOver = given.busyLeader() && given.halfKeepUp();
            run.expectTransfers(16 * SECOND, handsOver ? 1 : 0);
            Runnable check = () -> {
                if (handsOver) {
                    Comparator<LoadNode> priority =
                            Comparator.comparing(node -> run.options().priorityOf(node.id()));
                    assertThat(Collections.max(idle, priority).recipes.isLeading())
                            .isTrue();
                } else if (given.busyLeader()) {
                    assertThat(holds).allMatch(hold -> hold.getNow(null).isValid());
                }
            };
            run.after(16 * SECOND, () -> {
                check.run();
                checked.add(check);
            });
        };

        LoadRun run = new LoadRun(seed, given.voters(), given.toString(), 17, load);
        new SimCluster(run.options(), run, null, 1).run(Long.MAX_VALUE);

        assertThat(checked).hasSize(1);
    }
}
