package io.zab.zookeeper.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.collect.PersistentMap;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.tree.TreeIndex;
import io.zab.zookeeper.internal.tree.ZNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Checks that a state survives a snapshot. A restore derives the indexes and counts anew, so this checks them too. */
final class StateChecks {
    private StateChecks() {}

    /** Returns the restored state. */
    static State checkSnapshot(State state) throws IOException {
        byte[] snapshot = snapshotOf(state);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(snapshot));
        State restored = State.read(in);
        assertThat(in.available()).isZero();
        assertThat(snapshotOf(restored)).isEqualTo(snapshot);
        assertThat(derivedFrom(restored.tree())).isEqualTo(derivedFrom(state.tree()));
        state.tree()
                .index()
                .ephemerals()
                .forEach(session -> assertThat(state.sessions().byId().get(session.key()))
                        .as("the owner of an ephemeral node")
                        .isNotNull());
        return restored;
    }

    private static byte[] snapshotOf(State state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static List<Object> derivedFrom(Tree tree) {
        TreeIndex index = tree.index();
        List<Object> values = new ArrayList<>(List.of(index.bytes(), index.dataSize(), index.ephemeralCount()));
        index.expiring().forEach(path -> values.add(path.key()));
        index.ephemerals().forEach(session -> {
            values.add(session.key());
            session.value().forEach(path -> values.add(path.key()));
        });
        ArrayDeque<ZNode> nodes = new ArrayDeque<>(List.of(tree.root()));
        while (!nodes.isEmpty()) {
            ZNode node = nodes.remove();
            values.add(node.descendants());
            for (PersistentMap.Node<String, ZNode> child : node.children()) {
                nodes.add(child.value());
            }
        }
        return values;
    }
}
