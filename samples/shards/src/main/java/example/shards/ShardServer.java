package example.shards;

import io.zab.Peers;
import io.zab.ZabException;
import io.zab.transport.netty.NettyTransport;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;

/** Runs one process until its input ends, and answers each line of input. */
public final class ShardServer {
    private ShardServer() {}

    public static void main(String[] args) throws Exception {
        if (args.length == 1) {
            Tls.createSharedKey(Path.of(args[0]));
        } else if (args.length == 3 && args[0].equals("--restore")) {
            try {
                Backup.restore(Path.of(args[1]), Integer.parseInt(args[2]), Path.of("data", args[2]));
                System.out.println("restored");
            } catch (IOException | RuntimeException e) {
                System.out.println(describe(e));
                System.exit(1);
            }
        } else if (args.length == 3) {
            run(args, ShardServer::execute);
        } else {
            System.err.println(
                    "Pass KEY_FILE to create a key, KEY_FILE ID PEERS to run a process, or --restore FOLDER ID");
            System.exit(2);
        }
    }

    static void run(String[] args, BiFunction<Shards, String[], CompletableFuture<?>> commands) throws Exception {
        int id = Integer.parseInt(args[1]);
        Tls tls = Tls.sharedKey(Path.of(args[0]));
        try (NettyTransport transport =
                NettyTransport.builder().tls(tls).sharePort().build()) {
            Shards shards = new Shards(id, Peers.parse(args[2]), Path.of("data", args[1]), _ -> transport);
            try {
                for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                    String[] words = input.nextLine().strip().split("\\s+");
                    try {
                        System.out.println(commands.apply(shards, words).join());
                    } catch (CompletionException | IllegalArgumentException e) {
                        System.out.println(describe(e));
                    }
                }
            } finally {
                shards.close();
            }
        }
    }

    private static String describe(Exception failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        // The message of a FileSystemException may be only a path.
        return "failed: " + (cause instanceof FileSystemException ? cause : cause.getMessage());
    }

    static CompletableFuture<?> execute(Shards shards, String[] words) {
        return switch (words[0] + "/" + (words.length - 1)) {
            case "add/1" -> shards.add(words[1]).thenApply(_ -> "added");
            case "remove/1" -> shards.remove(words[1]).thenApply(_ -> "removed");
            case "put/2" -> shards.put(words[1], words[2]).thenApply(_ -> "stored");
            case "get/1" -> shards.get(words[1]).thenApply(value -> value.orElse("absent"));
            case "resize/0" -> shards.resize().thenApply(_ -> "resized");
            case "status/0" -> CompletableFuture.completedFuture(Status.of(shards));
            case "backup/1" -> {
                try {
                    Backup.write(shards, Path.of(words[1]));
                    yield CompletableFuture.completedFuture("written");
                } catch (IOException | ZabException e) {
                    yield CompletableFuture.failedFuture(e);
                }
            }
            case "leaders/0" -> {
                var leaders = new TreeMap<String, Object>();
                shards.open.forEach((prefix, shard) ->
                        leaders.put(prefix, shard.node().status().leader()));
                yield CompletableFuture.completedFuture(leaders);
            }
            default ->
                throw new IllegalArgumentException(
                        "Use add PREFIX, remove PREFIX, put KEY VALUE, get KEY, status, leaders, resize or backup FOLDER");
        };
    }
}
