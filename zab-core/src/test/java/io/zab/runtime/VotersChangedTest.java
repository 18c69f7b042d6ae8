package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Members;
import io.zab.NodeListener;
import io.zab.Timeouts;
import io.zab.VoterChange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("integration")
class VotersChangedTest {
    private static final Timeouts LONG =
            new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofSeconds(8));

    private static final class Voters implements NodeListener {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @Override
        public void onVotersChanged(Members members) {
            seen.add(members.voters().toString());
        }
    }

    @Test
    void votersRemovedNodesAndObserversReportEachSetOfVotersOnce() throws Exception {
        List<Voters> all = List.of(new Voters(), new Voters(), new Voters(), new Voters());
        try (RuntimeCluster cluster = new RuntimeCluster("shrinking", 3)) {
            for (int id : cluster.ids()) {
                cluster.start(
                        id,
                        builder -> builder.timeouts(LONG).dynamicMembership().addListener(all.get(id)));
            }
            cluster.start(4, builder -> builder.timeouts(LONG).observer().addListener(all.get(0)));
            cluster.awaitAllReady();
            cluster.node(cluster.leader())
                    .admin()
                    .change(VoterChange.create().remove(3).settingsUpdated(), Duration.ofSeconds(40))
                    .get();
            cluster.await("the events", () -> all.stream().allMatch(voters -> voters.seen.size() > 1));
        }
        all.forEach(voters -> assertThat(voters.seen).containsExactly("[1, 2, 3]", "[1, 2]"));
    }
}
