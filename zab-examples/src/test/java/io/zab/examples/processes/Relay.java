package io.zab.examples.processes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Forwards one peer's connections to this process's node, and can cut either direction. As in TCP, a cut delays bytes
 * and the end of the stream until it is healed. The relay is killed and paused with its node.
 */
final class Relay {
    private final int nodePort;
    private boolean inboundCut;
    private boolean outboundCut;

    Relay(int port, int nodePort) throws IOException {
        this.nodePort = nodePort;
        ServerSocket server = new ServerSocket(port, 50, InetAddress.getByName(RecipeNode.HOST));
        Background.run("relay", () -> {
            while (true) {
                forward(server.accept());
            }
        });
    }

    synchronized void cut(boolean inbound, boolean outbound) {
        inboundCut = inbound;
        outboundCut = outbound;
        notifyAll();
    }

    private void forward(Socket peer) throws IOException {
        Socket node = new Socket(RecipeNode.HOST, nodePort);
        Background.run("relay-in", () -> pump(peer, node, true));
        Background.run("relay-out", () -> pump(node, peer, false));
    }

    private void pump(Socket from, Socket to, boolean inbound) throws IOException, InterruptedException {
        byte[] buffer = new byte[16_384];
        try {
            to.setTcpNoDelay(true);
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                awaitOpen(inbound);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException _) {
            // Pass it on like the end of the stream.
        }
        awaitOpen(inbound);
        to.close();
    }

    private synchronized void awaitOpen(boolean inbound) throws InterruptedException {
        while (inbound ? inboundCut : outboundCut) {
            wait();
        }
    }
}
