package example.cache;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.ZabNode;
import io.zab.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;

/** Runs one node until its input ends. The arguments are the node's id and the list of all nodes. */
public final class CacheNode {
    private CacheNode() {}

    public static void main(String[] args) throws Exception {
        Cache state = new Cache();
        var cache = Mount.of(1, "cache", 1, Codec.records(Command.class), state); // id, name, version
        try (NettyTransport transport = NettyTransport.plaintext();
                ExpiryTask expiry = new ExpiryTask(cache);
                ZabNode node = ZabNode.builder()
                        .id(Integer.parseInt(args[0]))
                        .peers(args[1]) // "1=10.0.0.1:7400,2=10.0.0.2:7400,3=10.0.0.3:7400"
                        .dataDir(Path.of("data", args[0]))
                        .transport(transport)
                        .mount(cache)
                        .addListener(expiry)
                        .start()) {
            node.awaitReady(Duration.ofMinutes(5));
            System.out.println("ready");
            printChanges(state.changes);
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                System.out.println(execute(cache, input.nextLine()));
            }
        }
    }

    private static void printChanges(ChangeFeed feed) {
        Thread consumer = new Thread(() -> {
            try {
                while (true) {
                    ChangeFeed.Change change = feed.take();
                    System.out.println(
                            change.key() + " is now " + change.value().orElse("absent"));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        consumer.setDaemon(true);
        consumer.start();
    }

    private static String execute(Mount<Command, Boolean, Cache> cache, String line) throws InterruptedException {
        String[] words = line.strip().split("\\s+");
        try {
            if (words[0].equals("put") && words.length == 4 && words[3].matches("\\d{1,9}")) {
                cache.propose(new Command.Put(words[1], words[2], Integer.parseInt(words[3])))
                        .get();
                return "stored";
            } else if (words[0].equals("remove") && words.length == 2) {
                return cache.propose(new Command.Remove(words[1])).get() ? "removed" : "absent";
            } else if (words[0].equals("get") && words.length == 2) {
                return cache.read(state -> state.get(words[1])).get().orElse("absent");
            }
            return "Use put KEY VALUE SECONDS, get KEY or remove KEY";
        } catch (ExecutionException e) {
            return "failed: " + e.getCause().getMessage();
        }
    }
}
