package example.shards;

import io.zab.NodeStatus;
import io.zab.OverloadedException;
import io.zab.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** A {@link ShardServer} with further commands, each of which acts on all shards. */
public final class LoadServer {
    private LoadServer() {}

    public static void main(String[] args) throws Exception {
        ShardServer.run(args, (shards, words) -> switch (words[0]) {
            case "totals" -> CompletableFuture.completedFuture(totals(shards));
            case "status" -> ShardServer.execute(shards, words).thenApply(LoadServer::inOneLine);
            case "add-all" -> addAll(shards, Integer.parseInt(words[1]));
            case "write" -> write(shards, words[1], Integer.parseInt(words[2]));
            case "burst" -> burst(shards, Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "count" -> count(shards);
            default -> ShardServer.execute(shards, words);
        });
    }

    private static String inOneLine(Object lines) {
        return String.join(" | ", lines.toString().lines().toList());
    }

    /** Adds the shards {@code s1} and so on, which then form at the same time. */
    private static CompletableFuture<String> addAll(Shards shards, int count) {
        return CompletableFuture.allOf(IntStream.rangeClosed(1, count)
                        .mapToObj(number -> shards.add("s" + number))
                        .toArray(CompletableFuture[]::new))
                .thenApply(_ -> "added");
    }

    /** Returns how many shards are ready, are led from here and have stopped, and the sum of their epochs. */
    private static String totals(Shards shards) {
        List<NodeStatus> all = shards.open.values().stream()
                .map(shard -> shard.node().status())
                .toList();
        return all.stream().filter(NodeStatus::ready).count()
                + " "
                + all.stream().filter(status -> status.role() == Role.LEADING).count()
                + " " + all.stream().filter(status -> status.failure() != null).count()
                + " " + all.stream().mapToLong(NodeStatus::epoch).sum();
    }

    /** Writes one key in every shard at the same time. */
    private static CompletableFuture<String> write(Shards shards, String key, int bytes) {
        return CompletableFuture.allOf(shards.open.keySet().stream()
                        .map(prefix -> shards.put(prefix + "/" + key, "x".repeat(bytes)))
                        .toArray(CompletableFuture[]::new))
                .thenApply(_ -> "stored");
    }

    /** Sends all writes without waiting, and returns how many were rejected as too many. */
    private static CompletableFuture<Integer> burst(Shards shards, int writesPerShard, int bytes) {
        List<CompletableFuture<Boolean>> writes = new ArrayList<>();
        // On a busy machine, this thread may write no faster than the shards apply. So they first apply nothing, until
        // each has been offered twice the 2 MiB that it admits.
        var resume = new CompletableFuture<Boolean>();
        shards.open.values().forEach(shard -> shard.table().readLocal(_ -> resume.join()));
        for (int i = 0; i < writesPerShard; i++) {
            if ((long) i * bytes >= 4 * Groups.MIB) {
                resume.complete(true);
            }
            shards.open.keySet().forEach(prefix -> writes.add(shards.put(prefix + "/burst", "x".repeat(bytes))));
        }
        resume.complete(true);
        int rejected = 0;
        for (CompletableFuture<Boolean> write : writes) {
            try {
                write.join();
            } catch (CompletionException e) {
                rejected += e.getCause() instanceof OverloadedException ? 1 : 0;
            }
        }
        return CompletableFuture.completedFuture(rejected);
    }

    /** Counts the keys of all shards. */
    private static CompletableFuture<Integer> count(Shards shards) {
        return shards.open.values().stream()
                .map(shard -> shard.table().<Integer>read(table -> table.rows().size()))
                .reduce(CompletableFuture.completedFuture(0), (sum, next) -> sum.thenCombine(next, Integer::sum));
    }
}
