package io.zab.examples.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.NodeStatus;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;

/**
 * The program of {@link FixedVotersUpgradeTest}, which counts the bytes of its proposals. It takes its id, peers, data
 * directory, payload limit and whether its voters are fixed, and answers each line of its input with one line. It also runs on the last release.
 */
final class BuilderNode implements StateMachine {
    private long total;

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        BuilderNode counter = new BuilderNode();
        var builder = ZabNode.builder()
                .id(Integer.parseInt(arguments[0]))
                .peers(arguments[1])
                .dataDir(Path.of(arguments[2]))
                .payloadBytesMax(Integer.parseInt(arguments[3]))
                .stateMachine(counter);
        if (Boolean.parseBoolean(arguments[4])) {
            builder.fixedVoters();
        }
        try (var transport = NettyTransport.plaintext();
                ZabNode node = builder.transport(transport).start();
                BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", 2);
                try {
                    answers.println(counter.answer(node, words[0], words[1]));
                } catch (CompletionException e) {
                    System.err.println(line + " failed: " + e);
                    answers.println(-1);
                }
            }
        }
    }

    private Object answer(ZabNode node, String command, String argument) {
        return switch (command) {
            case "leader" -> {
                NodeStatus status = node.status();
                yield status.ready() && status.voter() && status.leader() != null ? status.leader() : 0;
            }
            case "write" ->
                node.propose(new byte[Integer.parseInt(argument)])
                        .thenApply(_ -> argument)
                        .join();
            case "total" -> node.read(() -> total).join();
            case "level" -> node.admin().members().level();
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        };
    }

    @Override
    public byte[] apply(Transaction transaction) {
        total += transaction.payload().remaining();
        return new byte[0];
    }

    @Override
    public Snapshot snapshot() {
        long copy = total;
        return out -> out.writeLong(copy);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        total = in.readLong();
    }
}
