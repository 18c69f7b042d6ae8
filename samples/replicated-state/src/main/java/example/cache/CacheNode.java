package example.cache;

import io.zab.NodeListener;
import io.zab.Replicated;
import io.zab.embedded.Zab;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Properties;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;

/** Runs one node until its input ends. The arguments are the node's id and the list of all nodes. */
public final class CacheNode {
    private CacheNode() {}

    public static void main(String[] args) throws Exception {
        var settings = new Properties();
        settings.put("zab.id", args[0]);
        settings.put("zab.peers", args[1]); // "1=10.0.0.1:7400,2=10.0.0.2:7400,3=10.0.0.3:7400"
        settings.put("zab.data-dir", "data/" + args[0]);
        settings.put("zab.tls.enabled", "false"); // only on your own machine
        settings.put("zab.startup-timeout", "5m");

        var cache = Replicated.of(1, "cache", Cache.class); // id, name
        var announcer = new NodeListener() {
            @Override
            public void onLeading(long epoch) {
                IO.println("leading in epoch " + epoch);
            }
        };
        try (Zab zab = Zab.start(settings, node -> node.mount(cache.mount()).addListener(announcer))) {
            IO.println("ready");
            cache.watch(
                    Cache::entries,
                    (key, entry) -> IO.println(
                            key + " is now " + entry.map(Cache.Entry::value).orElse("absent")));
            zab.job("expiry", Schedule.fixedDelay(Duration.ofSeconds(1))).run(_ -> removeExpired(cache));
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                IO.println(execute(cache, input.nextLine()));
            }
        }
    }

    /** It searches outside the updates, which therefore conflict only with writes to their own keys. */
    static void removeExpired(Replicated<Cache> cache) throws ExecutionException, InterruptedException {
        for (Cache.Timer timer : cache.read().get().dueAt(Instant.now())) {
            cache.execute(all -> all.expire(timer)).get();
        }
    }

    private static String execute(Replicated<Cache> cache, String line) throws InterruptedException {
        String[] words = line.strip().split("\\s+");
        try {
            if (words[0].equals("put") && words.length == 4 && words[3].matches("\\d{1,9}")) {
                Instant expires = Instant.now().plusSeconds(Integer.parseInt(words[3]));
                cache.execute(all -> all.put(words[1], words[2], expires)).get();
                return "stored";
            } else if (words[0].equals("remove") && words.length == 2) {
                return cache.update(all -> all.remove(words[1])).get() ? "removed" : "absent";
            } else if (words[0].equals("get") && words.length == 2) {
                return cache.read().get().get(words[1]).orElse("absent");
            }
            return "Use put KEY VALUE SECONDS, get KEY or remove KEY";
        } catch (ExecutionException e) {
            return "failed: " + e.getCause().getMessage();
        }
    }
}
