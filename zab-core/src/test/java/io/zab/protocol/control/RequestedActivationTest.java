package io.zab.protocol.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestedActivationTest {
    private static final MountVersion OWN = new MountVersion(1, "a", 2);
    private static final PeerId SELF = PeerId.of(1);
    private static final PeerId OTHER = PeerId.of(2);
    private static final PeerId OBSERVER = PeerId.of(9);
    private static final List<PeerId> VOTERS = List.of(SELF, OTHER);

    private final RequestedActivation activation = new RequestedActivation(SELF, OWN);

    private static Announcement.Reply reply(PeerId... observers) {
        return new Announcement.Reply(OWN, List.of(observers));
    }

    private void requestAndReply() {
        activation.request(0);
        activation.poll(List.of(), 0).forEach(request -> activation.onAnnouncement(SELF, request));
        activation.onAnnouncement(SELF, reply());
    }

    @Test
    void observerThatOnlyAnotherVoterSeesHoldsTheActivationBack() {
        requestAndReply();
        activation.onAnnouncement(OTHER, reply(OBSERVER));
        assertThat(activation.takeActivation(VOTERS)).isNull();

        activation.onAnnouncement(OBSERVER, reply());

        assertThat(activation.takeActivation(VOTERS)).isNotNull();
    }

    @Test
    void namesNoPeerUntilItsOwnReplyIsCommitted() {
        activation.request(0);
        assertThat(activation.describeMissing(VOTERS)).endsWith("has not been committed");

        requestAndReply();

        assertThat(activation.describeMissing(VOTERS)).contains("peers [2]", "upgraded");
    }

    @Test
    void replayedReplyToAnEarlierRequestDoesNotCount() {
        activation.request(0);
        activation.onAnnouncement(OTHER, reply());

        requestAndReply();

        assertThat(activation.takeActivation(VOTERS)).isNull();
    }

    @Test
    void replyOfARestartedPeerDoesNotCount() {
        requestAndReply();
        activation.onAnnouncement(OTHER, reply());

        activation.forgetReplies();
        activation.onAnnouncement(SELF, reply());

        assertThat(activation.takeActivation(VOTERS)).isNull();
    }

    @Test
    void replyKeepsItsBytesAndStartsWithAPlainAnnouncement() throws IOException {
        byte[] bytes = reply(OBSERVER).encode(128);

        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo("000100016100000002" + "0200010009");
        assertThat(Announcement.decode(ByteBuffer.wrap(bytes))).isEqualTo(reply(OBSERVER));
        assertThat(MountVersion.decode(ByteBuffer.wrap(bytes))).isEqualTo(OWN);
    }

    @Test
    void mixedClusterActivatesTheHighestVersionThatAllNodesRun() {
        MountVersion older = new MountVersion(1, "a", 1);
        requestAndReply();
        activation.onAnnouncement(OTHER, new Announcement.Reply(older, List.of()));

        assertThat(activation.takeActivation(VOTERS)).isEqualTo(older);
    }
}
