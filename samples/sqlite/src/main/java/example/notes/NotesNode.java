package example.notes;

import io.zab.Backups;
import io.zab.Mount;
import io.zab.VoterChange;
import io.zab.Zxid;
import io.zab.embedded.Zab;
import io.zab.sqlite.Sqlite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;
import java.util.concurrent.ExecutionException;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;

/** Runs one node until its input ends. It is configured by ZAB_ID, ZAB_PEERS, ZAB_DATA_DIR and the other variables. */
public final class NotesNode {
    private NotesNode() {}

    public static void main(String[] args) throws Exception {
        if (args.length == 0) {
            serve();
        } else if (args.length == 4 && args[0].equals("move-in")) {
            moveIn(Path.of(args[1]), Path.of(args[2]), Path.of(args[3]));
        } else {
            System.err.println("Pass no arguments to run a node, or: move-in FILE BACKUP DATA_DIR");
            System.exit(2);
        }
    }

    private static void moveIn(Path oldFile, Path backup, Path dataDir) {
        Zxid zxid = Backups.create(Notes.newMount(), Sqlite.file(oldFile), backup);
        Backups.restore(backup, dataDir, "notes", 1, zxid, 0); // node 1 of the cluster "notes"
    }

    private static void serve() throws Exception {
        var notes = Notes.newMount();
        try (Zab zab = Zab.fromEnvironment(builder -> builder.mount(notes))) {
            zab.node().awaitReady(Duration.ofMinutes(30));
            Jdbi reads = Jdbi.create(Sqlite.dataSource(notes));
            System.out.println("ready");
            for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
                try {
                    System.out.println(answer(lines.nextLine(), notes, reads, zab));
                } catch (ExecutionException | JdbiException e) {
                    System.out.println("failed: " + e.getMessage());
                }
            }
        }
    }

    private static String answer(String text, Mount<Notes.Command, Long, Notes> notes, Jdbi reads, Zab zab)
            throws ExecutionException, InterruptedException {
        if (text.equals("add-voters")) {
            VoterChange change = VoterChange.create().add(2, 3);
            zab.node().admin().change(change, Duration.ofMinutes(30)).get();
            return "nodes 2 and 3 vote";
        }
        long id = notes.propose(new Notes.Add(text)).get();
        long count = reads.withHandle(sql ->
                sql.select("SELECT count(*) FROM notes").mapTo(long.class).one());
        return "note " + id + " of " + count;
    }
}
