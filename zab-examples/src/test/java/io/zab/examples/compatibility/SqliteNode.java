package io.zab.examples.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NodeStatus;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.sqlite.Scripts;
import io.zab.sqlite.Sqlite;
import io.zab.sqlite.SqliteStateMachine;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The program of {@link SqliteUpgradeTest}. It answers each line of its input. It also runs on the last release. */
final class SqliteNode extends SqliteStateMachine<SqliteNode.Add, String> {
    static final String FAILED = "failed";
    static final String REJECTED = "rejected";

    private static final Duration WAIT = Duration.ofSeconds(30);

    /** The table has no key, so that a repeated write shows. */
    private static final List<String> EARLIER = List.of("CREATE TABLE notes (name TEXT, author TEXT)");

    /** The commands that this process has applied. */
    private final Queue<String> applied = new ConcurrentLinkedQueue<>();

    record Add(String name, boolean rollsBack) {}

    @SuppressWarnings("deprecation")
    private SqliteNode() {
        super(EARLIER);
    }

    private SqliteNode(String next) {
        super(Scripts.after(EARLIER, next));
    }

    /** Returns the stored author. */
    @Override
    protected String apply(Add add, Connection db, Transaction transaction) throws SQLException {
        applied.add(add.name);
        String author = insert(db, add.name);
        if (add.rollsBack) {
            db.setAutoCommit(false);
            insert(db, add.name);
            db.rollback();
        }
        return author;
    }

    private static String insert(Connection db, String name) throws SQLException {
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO notes VALUES (?, ?) RETURNING author")) {
            insert.setString(1, name);
            insert.setObject(2, Optional.of("Ann"));
            return insert.executeQuery().getString(1);
        }
    }

    @Override
    protected String rejected(Add add, SQLException cause) {
        return REJECTED;
    }

    /** Takes the mount's version, and then the node's settings as KEY=VALUE. */
    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        Properties settings = new Properties();
        for (int i = 1; i < arguments.length; i++) {
            String[] setting = arguments[i].split("=", 2);
            settings.setProperty(setting[0], setting[1]);
        }
        int version = Integer.parseInt(arguments[0]);
        SqliteNode machine = version == 1 ? new SqliteNode() : new SqliteNode("");
        var mount = Mount.of(1, "notes", version, Codec.records(Add.class), machine);
        try (Zab zab = Zab.start(settings, builder -> builder.mount(mount));
                BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                try {
                    answers.println(machine.answer(zab.node(), mount, line.split(" ", 2)));
                } catch (CompletionException e) {
                    System.err.println(line + ": " + e);
                    answers.println(FAILED);
                }
            }
        }
    }

    private Object answer(ZabNode node, Mount<Add, String, SqliteNode> mount, String[] request) {
        return switch (request[0]) {
            case "leader" -> {
                NodeStatus status = node.status();
                yield status.ready() && status.voter() && status.leader() != null ? status.leader() : 0;
            }
            case "add", "rollback" ->
                mount.propose(new Add(request[1], request[0].equals("rollback")), WAIT)
                        .join();
            case "rows" -> Sqlite.query(mount, SqliteNode::rows).join();
            case "compare" -> node.admin().compareReplicas(WAIT).join();
            case "version" -> mount.activeVersion();
            case "applied" -> String.join(" ", applied);
            default -> throw new IllegalArgumentException("Unknown request: " + request[0]);
        };
    }

    private static String rows(Connection db) throws SQLException {
        return db.createStatement()
                .executeQuery("SELECT group_concat(name || '=' || author, ' ' ORDER BY rowid) FROM notes")
                .getString(1);
    }
}
