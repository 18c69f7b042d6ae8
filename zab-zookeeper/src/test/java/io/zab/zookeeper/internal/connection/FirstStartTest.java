package io.zab.zookeeper.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.session.SessionOwner;
import io.zab.zookeeper.internal.state.State;
import org.junit.jupiter.api.Test;

/** Tests that the records which activate a new cluster's version do not fall between its first writes. */
class FirstStartTest {
    private final ScriptedNode node = new ScriptedNode();

    private SessionOwner startAndActivateVersionOne() {
        node.activeVersion = 0;
        SessionOwner owner = new Frontend(node, node.frontend.settings(), _ -> null).owner();
        node.elapse(5000);
        node.activeVersion = 1;
        assertThat(owner.prepareHandshake()).isFalse();
        return owner;
    }

    @Test
    void firstHandshakeFollowsTheUpgrade() {
        SessionOwner owner = startAndActivateVersionOne();

        node.activeVersion = State.VERSION;

        assertThat(owner.prepareHandshake()).isTrue();
        assertThat(node.log).hasSize(1);
    }

    @Test
    void olderVoterDelaysTheFirstHandshakeOnlyBriefly() {
        SessionOwner owner = startAndActivateVersionOne();

        node.elapse(1000);

        assertThat(owner.prepareHandshake()).isTrue();
    }
}
