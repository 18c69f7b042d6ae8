package io.zab.transport.netty;

import io.zab.Applied;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.ZabException;
import io.zab.ZabNode;
import java.io.DataInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * The process that {@link SmallMemoryTest} runs: a node whose caller keeps the request limit exhausted.
 *
 * <p>The arguments are the id, the peers, the data directory, the payload limit and any number of loads, each written
 * as {@code COUNTxBYTES}. It prints {@value #DONE} after the loads and serves until its input ends. It then restarts
 * the node if it is the only one.
 */
final class OverloadedNode implements StateMachine {
    static final String DONE = "all loads applied";

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final int OVERLOAD = 10;

    public static void main(String[] args) throws Exception {
        try (NettyTransport transport = NettyTransport.plaintext()) {
            try (ZabNode node = start(args, transport)) {
                for (int i = 4; i < args.length; i++) {
                    String[] load = args[i].split("x", 2);
                    overload(node, Integer.parseInt(load[0]), Integer.parseInt(load[1]));
                }
                System.out.println(DONE);
                System.in.readAllBytes();
            }
            if (!args[1].contains(",")) {
                start(args, transport).close();
            }
        }
    }

    private static ZabNode start(String[] args, NettyTransport transport) throws Exception {
        ZabNode node = ZabNode.builder()
                .id(Integer.parseInt(args[0]))
                .peers(args[1])
                .dataDir(Path.of(args[2]))
                .payloadBytesMax(Integer.parseInt(args[3]))
                .transport(transport)
                .stateMachine(new OverloadedNode())
                .start();
        node.awaitReady(DEADLINE);
        return node;
    }

    /** Offers ten requests for each one that it waits for, until {@code count} are applied. */
    private static void overload(ZabNode node, int count, int payloadBytes) throws Exception {
        ArrayDeque<CompletableFuture<Applied>> accepted = new ArrayDeque<>();
        byte[] payload = new byte[payloadBytes];
        for (int applied = 0; applied < count; ) {
            for (int i = 0; i < OVERLOAD && applied + accepted.size() < count; i++) {
                CompletableFuture<Applied> result = node.propose(payload, DEADLINE);
                if (!result.isCompletedExceptionally()) {
                    accepted.add(result);
                    payload = new byte[payloadBytes];
                }
            }
            if (node.status().failure() != null) {
                throw new IllegalStateException(
                        "The node stopped", node.status().failure());
            }
            applied += accepted.isEmpty() || !succeeds(accepted.remove()) ? 0 : 1;
        }
    }

    private static boolean succeeds(CompletableFuture<Applied> result) throws Exception {
        try {
            result.get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ZabException) {
                return false; // A busy machine can cause a change of leader.
            }
            throw e;
        }
    }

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
