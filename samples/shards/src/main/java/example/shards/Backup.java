package example.shards;

import io.zab.Backups;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;

/** Writes and restores a folder with a backup of each group. The groups' backups are not from one instant. */
final class Backup {
    private static final Duration DEADLINE = Duration.ofMinutes(5);

    private Backup() {}

    /** Creates the folder. The catalog comes last, so that it never hands out the number of a shard in the backup. */
    static void write(Shards shards, Path folder) throws IOException {
        if (Files.exists(folder)) {
            throw new IOException(folder + " exists. Name a new folder");
        }
        shards.catalogNode.readBarrier().join(); // Without a quorum, fail before creating anything.
        Files.createDirectories(folder);
        Map<String, String> errors = new ConcurrentSkipListMap<>();
        Parallel.forEach(shards.open.entrySet(), shard -> {
            try {
                write(shard.getValue().node(), folder);
            } catch (CompletionException e) {
                errors.put(shard.getKey(), e.getCause().getMessage());
            }
        });
        write(shards.catalogNode, folder);
        List<String> missing = new ArrayList<>();
        shardsIn(folder).forEach((prefix, number) -> {
            if (!Files.exists(file(folder, Groups.shard(number)))) {
                missing.add(prefix + " (" + errors.getOrDefault(prefix, "it was not open here") + ")");
            }
        });
        if (!missing.isEmpty()) {
            throw new IOException(folder + " has all shards except " + String.join(", ", missing));
        }
    }

    private static void write(ZabNode node, Path folder) {
        node.readBarrier().join(); // A group without a quorum fails after the shorter deadline of a request.
        node.admin().backup(file(folder, node.status().cluster()), DEADLINE).join();
    }

    /** Creates the data folder of one process, which appears only when complete. The others copy the groups from it. */
    static void restore(Path folder, int id, Path data) throws IOException {
        if (Files.exists(data)) {
            throw new IOException(data + " exists. Stop all processes, and move the data folder of each one aside");
        }
        List<String> names = new ArrayList<>(List.of(Groups.CATALOG));
        for (var shard : shardsIn(folder).entrySet()) {
            String name = Groups.shard(shard.getValue());
            if (Files.exists(file(folder, name))) {
                names.add(name);
            } else if (!Files.exists(folder.resolve(name + ".lost"))) {
                throw new IOException("The shard " + shard.getKey() + " has no backup " + file(folder, name)
                        + ". To let it start empty, create the file " + folder.resolve(name + ".lost"));
            }
        }
        Path partial = Files.createTempDirectory(Files.createDirectories(data.getParent()), "unfinished-restore");
        Parallel.forEach(
                names,
                name -> { // Each restore waits for up to 10 s.
                    Zxid zxid = Backups.verify(file(folder, name));
                    Backups.restore(file(folder, name), partial.resolve(name), name, id, zxid, zxid.epoch());
                });
        Files.move(partial, data);
    }

    private static Map<String, Integer> shardsIn(Path folder) {
        Catalog catalog = new Catalog();
        Backups.load(file(folder, Groups.CATALOG), catalog.mount());
        return catalog.state.numbers();
    }

    private static Path file(Path folder, String group) {
        return folder.resolve(group + ".backup");
    }
}
