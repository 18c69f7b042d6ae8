package io.zab.transport.netty;

import static io.zab.transport.netty.HandshakeTest.hello;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.testkit.transport.FreePorts;
import io.zab.testkit.transport.TestPeer;
import java.util.SortedMap;

/** Links two peers and prints the outcome, including any thread that outlives the transport. */
final class LinkProbe {
    private LinkProbe() {}

    public static void main(String[] args) {
        SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(3);
        try (NettyTransport transport = NettyTransport.plaintext();
                TestPeer one = new TestPeer(transport, hello(1), addresses);
                TestPeer two = new TestPeer(transport, hello(2), addresses)) {
            one.link(2);
            two.link(1);
            System.out.println("linked with " + (transport.loops().epoll() ? "epoll" : "NIO"));
        } catch (StartException e) {
            System.out.println("not started: " + e.getMessage());
        }
        System.out.println("threads left: "
                + Thread.getAllStackTraces().keySet().stream()
                        .map(Thread::getName)
                        .filter(name -> name.startsWith("zab-") || name.startsWith("globalEventExecutor"))
                        .toList());
    }
}
