package example.shards;

import io.zab.Peers;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;

/** Runs one process until its input ends, and answers each line of input with one line. */
public final class ShardServer {
    private ShardServer() {}

    public static void main(String[] args) throws Exception {
        if (args.length == 1) {
            Tls.createSharedKey(Path.of(args[0]));
        } else if (args.length == 3) {
            run(args, ShardServer::execute);
        } else {
            System.err.println("Pass KEY_FILE to create a key, or KEY_FILE ID PEERS to run a process");
            System.exit(2);
        }
    }

    static void run(String[] args, BiFunction<Shards, String[], CompletableFuture<?>> commands) throws Exception {
        int id = Integer.parseInt(args[1]);
        Tls tls = Tls.sharedKey(Path.of(args[0]));
        try (NettyTransport transport =
                NettyTransport.builder().tls(tls).sharePort().build()) {
            Shards shards = new Shards(id, Peers.parse(args[2]), Path.of("data", args[1]), name -> transport);
            try {
                for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                    String[] words = input.nextLine().strip().split("\\s+");
                    try {
                        System.out.println(commands.apply(shards, words).join());
                    } catch (CompletionException | IllegalArgumentException e) {
                        System.out.println("failed: " + (e.getCause() == null ? e : e.getCause()).getMessage());
                    }
                }
            } finally {
                shards.close();
            }
        }
    }

    static CompletableFuture<?> execute(Shards shards, String[] words) {
        return switch (words[0] + "/" + (words.length - 1)) {
            case "add/1" -> shards.add(words[1]).thenApply(done -> "added");
            case "remove/1" -> shards.remove(words[1]).thenApply(done -> "removed");
            case "put/2" -> shards.put(words[1], words[2]).thenApply(added -> "stored");
            case "get/1" -> shards.get(words[1]).thenApply(value -> value.orElse("absent"));
            case "leaders/0" -> {
                var leaders = new TreeMap<String, Object>();
                shards.open.forEach((prefix, shard) ->
                        leaders.put(prefix, shard.node().status().leader()));
                yield CompletableFuture.completedFuture(leaders);
            }
            default ->
                throw new IllegalArgumentException("Use add PREFIX, remove PREFIX, put KEY VALUE, get KEY or leaders");
        };
    }
}
