package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.MountHost;
import io.zab.MountListener;
import io.zab.Storage;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.InMemoryNetwork;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A mount whose second version becomes active only on request. Node 9 is an observer. */
@Timeout(120)
@Tag("integration")
class RequestedVersionTest {
    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, Storage> disks = new HashMap<>();
    private final Map<Integer, MountHost> hosts = new HashMap<>();

    @AfterEach
    void closeAll() {
        hosts.values().forEach(host -> host.node().close());
    }

    private void start(int id, int version, String peers) {
        if (hosts.containsKey(id)) {
            hosts.get(id).node().close();
        }
        MountListener listener = new MountListener() {
            @Override
            public void onStart(MountHost host) {
                hosts.put(id, host);
            }

            @Override
            public int automaticVersionMax() {
                return 1;
            }
        };
        ZabNodeBuilder builder = ZabNode.builder()
                .id(id)
                .peers(peers)
                .dynamicMembership()
                .proposeTimeout(BackupNodes.LONG)
                .storage(disks.computeIfAbsent(id, _ -> Storage.inMemory()))
                .transport(network.transport(id))
                .mount(Mount.withListener(1, "sum", version, Codec.longs(), new BackupNodes.Sum(), listener));
        (id == 9 ? builder.observer() : builder).start();
    }

    private void write(int id) {
        hosts.get(id)
                .propose(new byte[Long.BYTES], 1, BackupNodes.LONG, MountHost.Lane.DEFAULT)
                .join();
    }

    private void requestUntilHeldBackBy(int id, String peers) {
        BackupNodes.await("peers " + peers, () -> {
            hosts.get(id).requestVersion();
            return hosts.get(id).describeInactiveVersion().contains("peers " + peers + " have not");
        });
        write(id);
        assertThat(hosts.get(id).activeVersion()).isEqualTo(1);
    }

    @Test
    void upgradeAloneActivatesNothingAndAnOldNodeCanStillBecomeAVoter() {
        start(1, 2, BackupNodes.ONE);
        write(1);
        start(2, 1, "1=a:1,2=b:1");

        hosts.get(1)
                .node()
                .admin()
                .change(VoterChange.create().add(2).settingsUpdated(), BackupNodes.LONG)
                .join();

        write(2);
        assertThat(hosts.get(1).activeVersion()).isEqualTo(1);
    }

    @Test
    void requestNamesOldVotersAndObserversAndSucceedsOnceTheyAreUpgraded() {
        start(1, 2, BackupNodes.THREE);
        start(2, 2, BackupNodes.THREE);
        start(3, 1, BackupNodes.THREE);
        start(9, 1, BackupNodes.THREE);
        write(9);

        requestUntilHeldBackBy(1, "[3, 9]");
        start(3, 2, BackupNodes.THREE);
        requestUntilHeldBackBy(1, "[9]");
        write(9);
        start(9, 2, BackupNodes.THREE);

        BackupNodes.await("version 2 everywhere", () -> {
            hosts.get(9).requestVersion();
            return hosts.values().stream().allMatch(host -> host.activeVersion() == 2);
        });
    }
}
