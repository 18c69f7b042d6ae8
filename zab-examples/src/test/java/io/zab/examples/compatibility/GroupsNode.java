package io.zab.examples.compatibility;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletionException;

/**
 * A process with several groups, which also runs on a release without shared ports. The arguments are its id, its
 * folder, the key file, and whether it shares its port. It answers each line with one line.
 */
public final class GroupsNode {
    private GroupsNode() {}

    /** Keeps the last command. */
    private static final class Register implements StateMachine {
        String value = "";

        @Override
        public byte[] apply(Transaction transaction) {
            value = StandardCharsets.UTF_8.decode(transaction.payload()).toString();
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            String copy = value;
            return out -> out.writeUTF(copy);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            value = in.readUTF();
        }
    }

    private record Group(ZabNode node, Register register) {}

    public static void main(String[] args) {
        PrintStream answers = System.out;
        System.setOut(System.err); // The log must not mix with the answers.
        NettyTransport.Builder builder = NettyTransport.builder().tls(Tls.sharedKey(Path.of(args[2])));
        NettyTransport transport = (Boolean.parseBoolean(args[3]) ? builder.sharePort() : builder).build();
        Map<String, Group> groups = new HashMap<>();
        for (Scanner input = new Scanner(System.in, StandardCharsets.UTF_8); input.hasNextLine(); ) {
            String[] words = input.nextLine().split(" ");
            if (words[0].equals("open")) {
                Register register = new Register();
                ZabNode node = ZabNode.builder()
                        .cluster(words[1])
                        .id(Integer.parseInt(args[0]))
                        .peers(words[2])
                        .dataDir(Path.of(args[1], words[1]))
                        .timeouts(new Timeouts(Duration.ofMillis(500), Duration.ofSeconds(10), Duration.ofSeconds(9)))
                        .transport(transport)
                        .stateMachine(register)
                        .start();
                groups.put(words[1], new Group(node, register));
            }
            answers.println(answer(groups.get(words[1]), words));
        }
    }

    private static String answer(Group group, String[] words) {
        ZabNode node = group.node();
        try {
            return switch (words[0]) {
                case "write" ->
                    node.propose(words[2].getBytes(StandardCharsets.UTF_8))
                            .thenApply(_ -> "stored")
                            .join();
                case "read" -> node.read(() -> group.register().value).join();
                default -> node.status().peers().toString();
            };
        } catch (CompletionException _) {
            return "failed";
        }
    }
}
