package io.zab.protocol;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.ConfigurationEntry;
import io.zab.message.Message;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.SyncPlan;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings that differ from those of the bootstrap. {@link OnePeer} uses a payload limit of 1 MiB. */
class SettingsCheckTest {
    private static final Zxid AT = Zxid.of(1, 0);
    private static final Zxid SEAL = Zxid.of(1, 1);

    private static PeerSettings settings(int voters, int payloadBytesMax) {
        TreeSet<PeerId> ids = new TreeSet<>();
        for (int id = 1; id <= voters; id++) {
            ids.add(PeerId.of(id));
        }
        return new PeerSettings(
                PeerId.of(1),
                ids,
                0,
                OnePeer.boot(1),
                payloadBytesMax,
                OnePeer.TIMINGS,
                PeerSettings.Limits.defaults());
    }

    private static List<ConfigurationEntry> sealed() {
        return List.of(new ConfigurationEntry(AT, OnePeer.configuration(3), SEAL));
    }

    @Test
    void acceptsMatchingSettings() {
        assertThat(SettingsCheck.contradiction(settings(3, 1 << 20), sealed())).isNull();
    }

    @ParameterizedTest
    @CsvSource({"1000", "2000000"})
    void acceptsAnotherPayloadLimit(int limit) {
        assertThat(SettingsCheck.contradiction(settings(3, limit), sealed())).isNull();
    }

    @Test
    void reportsDifferentPeerList() {
        assertThat(SettingsCheck.contradiction(settings(4, 1 << 20), sealed()))
                .isEqualTo("the cluster has the voters [1, 2, 3], but peers(...) lists [1, 2, 3, 4], and this node has"
                        + " fixed voters. List those voters, or remove fixedVoters() if they were changed or restored"
                        + " from a backup");
    }

    /** The next bootstrap attempt uses the current settings. */
    @Test
    void ignoresUnsealedConfiguration() {
        assertThat(SettingsCheck.contradiction(
                        settings(4, 1000), List.of(new ConfigurationEntry(AT, OnePeer.configuration(3), null))))
                .isNull();
    }

    @Test
    void peerStopsWhenMismatchingConfigurationIsSealed() {
        OnePeer peer = new OnePeer(1, 3, Recovered.empty(OnePeer.storage(1)));
        long session = peer.followingIn(3, 2);
        peer.receive(3, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.NONE), null));
        peer.receive(
                        3,
                        new Message.Records(
                                session,
                                2,
                                leaders("0:0", "1:0", OnePeer.configuration(4).encode()),
                                Zxid.NONE,
                                0))
                .round(1);
        assertThat(peer.role()).isEqualTo(Role.FOLLOWING);

        peer.receive(3, new Message.Records(session, 2, seal("1:0", "1:1", "1:0"), Zxid.NONE, 0))
                .round(1);

        assertThat(peer.role()).isEqualTo(Role.STOPPED);
        assertThat(peer.reasons).last().isEqualTo(Reason.CONFIGURATION_REFUSED);
    }

    @Test
    void peerKeepsRunningWithMatchingConfiguration() {
        OnePeer peer = new OnePeer(1, 3, formed(1, 3, promise(2, 3), "1:5"));
        peer.followingIn(3, 3);
        peer.round(1);
        assertThat(peer.role()).isEqualTo(Role.FOLLOWING);
    }

    private static Batch leaders(String previous, String first, ByteBuffer configuration) {
        return new BatchBuilder(Zxid.parse(previous), Zxid.parse(first), 0, 0)
                .add(RecordKind.EPOCH, configuration)
                .build();
    }

    private static Batch seal(String previous, String first, String configuration) {
        ByteBuffer payload = ByteBuffer.allocate(Long.BYTES)
                .putLong(Zxid.parse(configuration).value())
                .flip();
        return new BatchBuilder(Zxid.parse(previous), Zxid.parse(first), 0, 0)
                .add(RecordKind.SEAL, payload)
                .build();
    }
}
