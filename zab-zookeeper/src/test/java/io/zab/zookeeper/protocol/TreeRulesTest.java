package io.zab.zookeeper.protocol;

import static io.zab.zookeeper.protocol.RandomCalls.OPEN;
import static io.zab.zookeeper.protocol.RandomCalls.create;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.zookeeper.internal.auth.Acl;
import io.zab.zookeeper.internal.state.Command;
import io.zab.zookeeper.internal.state.CommandFormat;
import io.zab.zookeeper.internal.state.State;
import io.zab.zookeeper.internal.tree.Tree;
import io.zab.zookeeper.internal.tree.TreeFormat;
import io.zab.zookeeper.internal.tree.ZNode;
import io.zab.zookeeper.internal.wire.AclEntry;
import io.zab.zookeeper.internal.wire.Blocks;
import io.zab.zookeeper.internal.wire.ErrorCode;
import io.zab.zookeeper.internal.wire.JuteWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Test;

/** The rules of the tree that the comparison with ZooKeeper cannot show. */
class TreeRulesTest {
    private static final int TREE_BYTES_MAX = 10_000;

    private final LoneServer server = new LoneServer(TREE_BYTES_MAX);
    private final LoneServer.Client client = server.connect();

    @Test
    void treeOfTenThousandLevelsSurvivesSnapshotAndRestore() throws IOException {
        int depth = 10_000;
        Tree deep = chain(depth)
                .put("/a".repeat(depth + 1), ZNode.of(null, Acl.OPEN, ZNode.CONTAINER, 0, 0, 0, 0, 0, 0, 0, 0));
        State initial = State.INITIAL;

        Tree restored = StateChecks.checkSnapshot(new State(1, deep, initial.sessions(), initial.imports()))
                .tree();

        assertThat(restored.size()).isEqualTo(depth + 2);
        assertThat(restored.index().expiring().get("/a".repeat(depth + 1))).isTrue();
    }

    /** Reads the chain from a snapshot, because creating it level by level takes quadratic time. */
    private static Tree chain(int depth) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Blocks.Writer blocks = new Blocks.Writer(new DataOutputStream(bytes));
        for (int level = 0; level <= depth; level++) {
            JuteWriter out = blocks.next().writeString(level == 0 ? "" : "a").writeInt(0);
            if (level == 0) {
                AclEntry.writeList(Acl.OPEN.entries(), out);
            }
            Tree.INITIAL.root().writeFields(out);
            out.writeInt(level < depth ? 1 : 0);
        }
        blocks.flush();
        return TreeFormat.read(new Blocks.Reader(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()))));
    }

    @Test
    void fullTreeRefusesOnlyWritesThatMakeItGrow() {
        client.succeed(create("/a", null, OPEN, 0));
        int free = (int) (TREE_BYTES_MAX - tree().index().bytes());
        client.succeed(setData("/a", free));

        assertThat(List.of(
                        setData("/a", free + 1),
                        create("/b", null, OPEN, 0),
                        Call.of(OpCode.setACL, new SetACLRequest("/a", List.of(new ACL(31, new Id("sasl", "a"))), -1))))
                .allMatch(call -> client.errorOf(call) == ErrorCode.SYSTEM_ERROR.code());
        client.succeed(setData("/a", free));
        client.succeed(delete("/a"));
        assertThat(tree().isEmpty()).isTrue();
    }

    @Test
    void fullTreeKeepsALimitedReserveForLocks() {
        LoneServer large = new LoneServer(320_000);
        LoneServer.Client locker = large.connect();
        locker.succeed(create("/a", null, OPEN, 0));
        locker.succeed(setData("/a", (int) (320_000 - large.frontend.status().treeBytes())));
        assertThat(List.of(
                        create("/plain", new byte[1], OPEN, 0),
                        create("/item-", null, OPEN, 2),
                        create("/large", new byte[5000], OPEN, 1)))
                .allMatch(call -> locker.errorOf(call) == ErrorCode.SYSTEM_ERROR.code());

        locker.succeed(Call.of(OpCode.createContainer, new CreateRequest("/locks", null, OPEN, 4)));
        locker.succeed(Call.multi(OpCode.multi, List.of(create("/leader", null, OPEN, 1), setData("/locks", 1))));
        for (int i = 0; i < 100; i++) {
            locker.call(create("/locks/lock-", null, OPEN, 3));
        }

        assertThat(large.machine.state().tree().find("/leader")).isNotNull();
        assertThat(large.frontend.status().treeBytes()).isBetween(329_000L, 330_000L);
    }

    @Test
    void emptyPersistentParentsOfLocksMayUseHalfOfTheReserve() {
        LoneServer large = new LoneServer(320_000);
        LoneServer.Client locker = large.connect();
        locker.succeed(create("/a", null, OPEN, 0));
        locker.succeed(setData("/a", (int) (320_000 - large.frontend.status().treeBytes())));

        locker.succeed(create("/locks", new byte[0], OPEN, 0));
        for (int i = 0; i < 100; i++) {
            locker.call(create("/locks/" + i, null, OPEN, 0));
        }

        assertThat(large.frontend.status().treeBytes()).isBetween(324_000L, 325_000L);
        locker.succeed(create("/locks/0/lock-", null, OPEN, 3));
    }

    @Test
    void dataThatIsHeldInPartsSurvivesASnapshot() throws IOException {
        for (int length : new int[] {16_384, 16_385, 32_768, 100_001}) {
            byte[] data = new byte[length];
            new Random(length).nextBytes(data);
            Tree tree = Tree.INITIAL.put("/a", ZNode.of(data, Acl.OPEN, ZNode.PERSISTENT, 0, 0, 0, 0, 0, 0, 0, 0));

            State restored =
                    StateChecks.checkSnapshot(new State(1, tree, State.INITIAL.sessions(), State.INITIAL.imports()));

            assertThat(restored.tree().find("/a").data()).isEqualTo(data);
        }
    }

    @Test
    void multiThatOverfillsTheTreeChangesNothing() {
        client.call(Call.multi(OpCode.multi, List.of(create("/a", null, OPEN, 0), setData("/a", TREE_BYTES_MAX))));

        assertThat(tree().isEmpty()).isTrue();
    }

    @Test
    void eachPartOfAMultiSeesTheCreatesBeforeIt() throws IOException {
        client.succeed(Call.multi(
                OpCode.multi,
                List.of(
                        create("/a", null, OPEN, 0),
                        create("/a/s", null, OPEN, 2),
                        create("/a/s", null, OPEN, 3),
                        delete("/a/s0000000000"),
                        create("/a/b", null, OPEN, 0),
                        create("/a/b/c", null, OPEN, 0),
                        create("/a/b/d", null, OPEN, 0))));
        client.call(Call.multi(OpCode.multi, List.of(create("/e", null, OPEN, 0), create("/e", null, OPEN, 0))));

        assertThat(List.of("/a/s0000000001", "/a/b/c", "/a/b/d")).allMatch(path -> tree().find(path) != null);
        assertThat(tree().size()).isEqualTo(Tree.INITIAL.size() + 5);
        StateChecks.checkSnapshot(server.machine.state());
    }

    @Test
    void textOutsideLatin1IsChargedTwoBytesPerCharacter() throws IOException {
        long empty = tree().index().bytes();
        client.succeed(create("/" + "é".repeat(100), null, List.of(new ACL(31, new Id("sasl", "é".repeat(100)))), 1));
        long narrow = tree().index().bytes() - empty;
        client.succeed(create("/" + "世".repeat(100), null, List.of(new ACL(31, new Id("sasl", "世".repeat(100)))), 1));

        // The name, the identity and the path in the index of ephemeral nodes.
        assertThat(tree().index().bytes() - empty - narrow).isEqualTo(narrow + 100 + 100 + 101);
        StateChecks.checkSnapshot(server.machine.state());
    }

    @Test
    void reapDeletesContainerOnlyWhileItIsEmptyAfterHavingHadAChild() {
        client.succeed(Call.of(OpCode.createContainer, new CreateRequest("/c", null, OPEN, 4)));
        assertThat(survivesReap("/c")).isTrue();
        client.succeed(create("/c/a", null, OPEN, 0));
        assertThat(survivesReap("/c")).isTrue();
        client.succeed(delete("/c/a"));
        assertThat(survivesReap("/c")).isFalse();

        client.succeed(create("/c", null, OPEN, 0));
        client.succeed(create("/c/a", null, OPEN, 0));
        client.succeed(delete("/c/a"));
        assertThat(survivesReap("/c")).as("a persistent node at the same path").isTrue();
    }

    @Test
    void reapSparesTtlNodeThatWasWrittenSinceItWasDue() {
        client.succeed(Call.of(OpCode.createTTL, new CreateTTLRequest("/t", null, OPEN, 5, 100)));
        server.wallOffsetMillis += 101;
        client.succeed(setData("/t", 1));
        server.wallOffsetMillis += 100;
        assertThat(survivesReap("/t")).isTrue();
        server.wallOffsetMillis += 1;
        assertThat(survivesReap("/t")).isFalse();
    }

    private boolean survivesReap(String path) {
        server.apply(CommandFormat.encode(new Command.Reap(path)));
        return tree().find(path) != null;
    }

    private Tree tree() {
        return server.machine.state().tree();
    }

    private static Call setData(String path, int length) {
        return Call.of(OpCode.setData, new SetDataRequest(path, new byte[length], -1));
    }

    private static Call delete(String path) {
        return Call.of(OpCode.delete, new DeleteRequest(path, -1));
    }
}
