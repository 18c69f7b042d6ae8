package io.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Configuration errors are reported before the disk or network is used, so no test here starts a node. */
class ZabNodeBuilderTest {
    private static final class NoOpStateMachine implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private static ZabNodeBuilder good() {
        return ZabNode.builder()
                .cluster("orders")
                .id(1)
                .peers("1=a:1,2=b:1,3=c:1")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport(1))
                .stateMachine(new NoOpStateMachine());
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                invalid(b -> b.cluster("a/b"), "cluster(\"a/b\") is not a valid name"),
                invalid(b -> b.cluster(""), "cluster(\"\") is not a valid name"),
                invalid(b -> b.memoryBudget(64), "memoryBudget is 64 bytes; it must be at least "),
                invalid(b -> b.memoryBudget(-1), "memoryBudget is -1 bytes"),
                invalid(
                        b -> b.memoryBudget(64 << 20).outstandingMax(1000, 64 << 20),
                        "Raise it, or lower payloadBytesMax(...) or outstandingMax(...)"),
                invalid(ZabNodeBuilder::observer, "observer() is set, but id(1) is in peers(...)"),
                invalid(b -> b.dynamicMembership().id(4), "use observer() for a node that does not vote"),
                invalid(b -> b.id(0), "id(0) is outside 1..65535"),
                invalid(
                        b -> b.id(4),
                        "id(4) is not in peers(...), which lists [1, 2, 3]. Add 4 to peers(...) on every peer"),
                invalid(b -> b.peers("1=a:1,2=b"), "\"2=b\" has no port"),
                invalid(b -> b.peers(List.of()), "peers(...) is empty"),
                invalid(b -> b.peers(List.of()).peers("2=a:1"), "which lists [2]"),
                invalid(b -> b.peers(List.of(peer(1, "a"), peer(1, "b"))), "Give each peer a unique id"),
                invalid(b -> b.peers(List.of(peer(1, "a"), peer(2, "A"))), "same address as peer 1"),
                invalid(b -> b.peers(List.of(peer(1, "[::1]"))), "remove the brackets"),
                invalid(b -> b.peers(List.of(peer(1, "a:7400"))), "without a port"),
                invalid(b -> b.dataDir(Path.of("d")), "dataDir(d) and storage(...) are both set"),
                invalid(
                        b -> b.timeouts(
                                new Timeouts(Duration.ofMillis(100), Duration.ofMillis(300), Duration.ofMillis(400))),
                        "followerTimeout is 300 ms; it must be at least 5 heartbeats, 500 ms"),
                invalid(
                        b -> b.timeouts(
                                new Timeouts(Duration.ofMillis(1), Duration.ofMillis(300), Duration.ofMillis(200))),
                        "heartbeat is 1 ms; it must be at least 5 ms"),
                invalid(
                        b -> b.timeouts(
                                new Timeouts(Duration.ofMillis(50), Duration.ofMillis(300), Duration.ofMillis(400))),
                        "leaderTimeout is 400 ms; it must not exceed followerTimeout, 300 ms"),
                invalid(
                        b -> b.timeouts(
                                new Timeouts(Duration.ofMillis(50), Duration.ofDays(3), Duration.ofMillis(400))),
                        "PT72H is out of range"),
                invalid(b -> b.proposeTimeout(Duration.ZERO), "proposeTimeout(PT0S) must be positive"),
                invalid(b -> b.payloadBytesMax(0), "payloadBytesMax is 0; it must be at least 1"),
                invalid(b -> b.payloadBytesMax(65 << 20), "payloadBytesMax is 68157440; it must be at most 67108864"),
                invalid(b -> b.outstandingMax(0, 64 << 20), "outstandingMax: requests is 0; it must be at least 1"),
                invalid(
                        b -> b.outstandingMax(10, 1000),
                        "outstandingMax: bytes is 1000; it must be at least payloadBytesMax, 1048576"),
                invalid(b -> b.snapshotEvery(0, 1), "snapshotEvery: transactions is 0"),
                invalid(b -> b.snapshotEvery(1, 0), "snapshotEvery: logBytes is 0"),
                invalid(b -> b.segmentBytes(1), "segmentBytes is 1; it must be at least 65536"));
    }

    private static PeerAddress peer(int id, String host) {
        return new PeerAddress(PeerId.of(id), host, 1);
    }

    private static Arguments invalid(UnaryOperator<ZabNodeBuilder> change, String expected) {
        return Arguments.of(change, expected);
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("mistakes")
    void errorMessageNamesTheValueAndTheRule(UnaryOperator<ZabNodeBuilder> change, String expected) {
        assertThatThrownBy(() -> change.apply(good()).start())
                .isInstanceOf(StartException.class)
                .hasMessageStartingWith("Cannot start peer ")
                .hasMessageContaining("of cluster ")
                .hasMessageContaining(expected);
    }

    @Test
    void reportsEveryMissingRequiredOption() {
        assertThatThrownBy(() -> ZabNode.builder().start())
                .isInstanceOf(StartException.class)
                .hasMessageContaining("id(...) is missing")
                .hasMessageContaining("peers(...) is missing")
                .hasMessageContaining("dataDir(...) is missing")
                .hasMessageContaining("transport(...) is missing")
                .hasMessageContaining("stateMachine(...) is missing");
    }

    @Test
    void reportsAllErrorsTogether() {
        assertThatThrownBy(() -> good().cluster("!")
                        .peers("1=a:x,2=b:1")
                        .payloadBytesMax(-1)
                        .timeouts(new Timeouts(Duration.ofMillis(100), Duration.ofMillis(1), Duration.ofMillis(1)))
                        .start())
                .isInstanceOf(StartException.class)
                .satisfies(e -> assertThat(e.getMessage().lines().filter(line -> line.startsWith("- ")))
                        .hasSize(5));
    }

    @Test
    void settersRejectNull() {
        assertThatThrownBy(() -> good().cluster(null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> good().peers((String) null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> good().stateMachine(null)).isInstanceOf(NullPointerException.class);
    }
}
