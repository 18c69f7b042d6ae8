package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.NodeListener;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.ZabNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The listener's events let an application start and stop leader-only work at the right moments. */
@Timeout(60)
class ListenerTest {
    private static final class RecordingListener implements NodeListener {
        final List<String> events = new CopyOnWriteArrayList<>();
        final List<Role> statusRolesOnLeading = new CopyOnWriteArrayList<>();
        volatile ZabNode node;

        @Override
        public void onRoleChange(RoleChange change) {
            events.add(change.to().toString());
            ZabNode asked = node;
            if (asked != null && change.to() == Role.LEADING) {
                statusRolesOnLeading.add(asked.status().role());
            }
        }

        @Override
        public void onReady(boolean ready) {
            events.add(ready ? "ready" : "not ready");
        }

        @Override
        public void onLeading(long epoch) {
            events.add("leads " + epoch);
        }

        @Override
        public void onNotLeading() {
            events.add("leads no longer");
        }
    }

    @Test
    void endEventsPrecedeStartEventsAndMatchStatus() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("listeners", 3)) {
            Map<Integer, RecordingListener> listeners = new TreeMap<>();
            for (int id : cluster.ids()) {
                RecordingListener listener = new RecordingListener();
                listeners.put(id, listener);
                listener.node = cluster.start(id, builder -> builder.listener(listener));
            }
            cluster.awaitAllReady();
            int before = cluster.leader();
            int next = cluster.follower();
            NodeStatus first = cluster.node(before).status();

            cluster.node(before).transferLeadership(PeerId.of(next)).get(20, TimeUnit.SECONDS);
            cluster.await(
                    "both listeners are notified",
                    () -> last(listeners.get(next)).startsWith("leads ")
                            && listeners.get(before).events.contains("leads no longer")
                            && last(listeners.get(before)).equals("ready"));

            assertThat(listeners.get(before).events)
                    .containsSubsequence(
                            "LEADING",
                            "ready",
                            "leads " + first.epoch(),
                            "leads no longer",
                            "not ready",
                            "FOLLOWING",
                            "ready");
            long epoch = cluster.node(next).status().epoch();
            assertThat(epoch).isGreaterThan(first.epoch());
            assertThat(listeners.get(next).events)
                    .containsSubsequence("FOLLOWING", "ready", "not ready", "LEADING", "ready", "leads " + epoch);
            assertThat(listeners.get(next).statusRolesOnLeading).containsOnly(Role.LEADING);

            // When closed, it transfers leadership, follows, and then stops.
            cluster.close(next);
            assertThat(listeners.get(next).events)
                    .containsSubsequence("leads " + epoch, "leads no longer", "not ready", "STOPPED")
                    .endsWith("STOPPED");
        }
    }

    private static String last(RecordingListener listener) {
        return listener.events.isEmpty() ? "" : listener.events.get(listener.events.size() - 1);
    }
}
