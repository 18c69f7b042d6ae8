package io.zab.benchmarks.cluster;

import io.zab.benchmarks.load.Waits;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Nodes with both the recipes and a {@link WriteCounter}. Each holds a lock, which shows whether its session lasts. */
public final class ApplicationCluster implements AutoCloseable {
    private final List<ZabMember> members = new ArrayList<>();
    private final List<Hold> holds = new ArrayList<>();

    private ApplicationCluster() {}

    /** Starts the nodes and waits until each has a session. */
    public static ApplicationCluster start(Path directory, int size, boolean waitForRoom, CoordinationOptions options)
            throws Exception {
        String peers = ZabMember.peers(Loopback.freePorts(size));
        ApplicationCluster cluster = new ApplicationCluster();
        try {
            for (int id = 1; id <= size; id++) {
                int voter = id;
                cluster.members.add(new ZabMember(
                        transport -> ZabMember.builder(voter, peers, directory, transport)
                                .stateMachine(new WriteCounter())
                                .waitForRoom(waitForRoom),
                        options));
            }
            for (ZabMember member : cluster.members) {
                member.awaitSession();
                cluster.holds.add(
                        Waits.get(member.recipes().semaphore("sessions", size).acquire(1)));
            }
            Waits.until("a zab node leads", () -> {
                Collections.rotate(cluster.members, 1);
                return cluster.members.get(0).isLeader();
            });
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the nodes, beginning with the one that led at the start. */
    public List<ZabMember> members() {
        return members;
    }

    /** Counts the nodes that have lost their first session. */
    public long lostSessions() {
        return holds.stream().filter(hold -> !hold.isValid()).count();
    }

    @Override
    public void close() {
        members.forEach(ZabMember::close);
    }
}
