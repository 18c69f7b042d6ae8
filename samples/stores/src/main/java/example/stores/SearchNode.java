package example.stores;

import io.zab.Backups;
import io.zab.DatabaseFiles;
import io.zab.Mount;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.embedded.Zab;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;

/** Runs one node until its input ends, configured by ZAB_ID, ZAB_PEERS and the other variables. With arguments, it moves an index in. */
public final class SearchNode {
    private SearchNode() {}

    public static void main(String[] args) throws Exception {
        if (args.length == 0) {
            serve();
        } else if (args.length == 4 && args[0].equals("move-in")) {
            moveIn(Path.of(args[1]), Path.of(args[2]), Path.of(args[3]));
        } else {
            System.err.println("Pass no arguments to run a node, or: move-in INDEX BACKUP DATA_DIR");
            System.exit(2);
        }
    }

    private static void moveIn(Path oldFolder, Path backup, Path dataDir) {
        Zxid zxid = Backups.create(SearchIndex.newMount(), DatabaseFiles.ofClosed(oldFolder), backup);
        Backups.restore(backup, dataDir, "search", 1, zxid, 0); // node 1 of the cluster "search"
    }

    private static void serve() throws Exception {
        var index = SearchIndex.newMount();
        try (Zab zab = Zab.fromEnvironment(builder -> builder.mount(index))) {
            zab.node().awaitReady(Duration.ofMinutes(30));
            System.out.println("ready");
            for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
                try {
                    System.out.println(answer(lines.nextLine().split(" ", 3), index, zab.node()));
                } catch (ExecutionException e) {
                    System.out.println("failed: " + e.getCause().getMessage());
                }
            }
        }
    }

    private static String answer(String[] words, Mount<SearchIndex.Command, Boolean, SearchIndex> index, ZabNode node)
            throws ExecutionException, InterruptedException {
        if (words[0].equals("put") && words.length == 3) {
            boolean stored =
                    index.propose(new SearchIndex.Put(words[1], words[2])).get();
            return stored ? "stored " + words[1] : "the id is too long";
        } else if (words[0].equals("search") && words.length == 2) {
            return "found " + index.query(state -> state.search(words[1])).get();
        } else if (words[0].equals("add-voters")) {
            VoterChange change = VoterChange.create().add(2, 3);
            node.admin().change(change, Duration.ofMinutes(30)).get();
            return "nodes 2 and 3 vote";
        }
        return "Type: put ID TEXT, search WORD, or add-voters";
    }
}
