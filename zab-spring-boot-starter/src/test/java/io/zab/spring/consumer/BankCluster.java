package io.zab.spring.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.spring.Contexts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.util.FileSystemUtils;

/** Three processes of samples/sqlite, each with a customer who makes transfers and remembers the receipts. */
final class BankCluster implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);

    /** The least size of the state. A full copy must last long enough for a kill to hit it. */
    static final int STATE_BYTES = 16 << 20;

    private static final int MEMO_BYTES = 128 << 10;
    private static final int ACCOUNTS = 10;
    private static final long OPENING_BALANCE = 1_000_000_000;
    private static final Pattern PAID = Pattern.compile("transfer (\\d+)");
    private static final Pattern TRANSFER =
            Pattern.compile("Transfer\\[number=(\\d+), payer=(\\w+), payee=(\\w+), amount=(\\d+), memo=(\\w+)]");

    private final Path jar;
    private final Path directory;
    private final String peers = Contexts.peers(3);
    private final Map<Integer, BankProcess> nodes = new HashMap<>();
    private final Map<Integer, Thread> customers = new HashMap<>();
    private final Map<Integer, AtomicInteger> paidSinceStart = new HashMap<>();
    private final Semaphore allowedTransfers = new Semaphore(0);
    private final AtomicInteger memos = new AtomicInteger();

    /** The number of each acknowledged transfer, by its command. */
    private final Map<String, Long> receipts = new ConcurrentHashMap<>();

    private final Map<String, String> otherAnswers = new ConcurrentHashMap<>();
    private int kills;

    BankCluster(Path jar, Path directory) {
        this.jar = jar;
        this.directory = directory;
    }

    /** Opens the accounts and fills the database. The first node also writes the class archive that makes later starts cheap. */
    void create() throws Exception {
        for (int id : IDS) {
            nodes.put(id, launch(id, id == 1 ? "-XX:ArchiveClassesAtExit=" + archive() : "-Xshare:auto"));
        }
        for (int account = 0; account < ACCOUNTS; account++) {
            String open = "open a" + account + " " + OPENING_BALANCE;
            await("an account opens", () -> !nodes.get(1).ask(open).startsWith("failed"));
        }
        while (receipts.size() < STATE_BYTES / MEMO_BYTES) {
            pay(nodes.get(1), "x".repeat(MEMO_BYTES));
        }
        nodes.get(1).stop();
        start(1);
        List.of(2, 3).forEach(this::startCustomer);
    }

    private Path archive() {
        return directory.resolve("classes.jsa");
    }

    private BankProcess launch(int id, String option) throws IOException {
        Map<String, String> variables = Map.of(
                "ZAB_ID", String.valueOf(id),
                "ZAB_PEERS", peers,
                "ZAB_DATA_DIR", data(id).toString(),
                "ZAB_TLS_ENABLED", "false",
                // Kills should also hit checkpoints and purges.
                "ZAB_SNAPSHOT_EVERY_TRANSACTIONS", "50",
                "ZAB_SNAPSHOT_EVERY_LOG_SIZE", "4MB",
                "ZAB_SEGMENT_SIZE", "1MB");
        return new BankProcess(jar, log(id), variables, option);
    }

    void start(int id) throws IOException {
        nodes.put(id, launch(id, "-XX:SharedArchiveFile=" + archive()));
        startCustomer(id);
    }

    private void startCustomer(int id) {
        BankProcess node = nodes.get(id);
        AtomicInteger paid = new AtomicInteger();
        Thread customer = new Thread(() -> {
            try {
                node.ask("");
                while (true) {
                    allowedTransfers.acquire();
                    paid.addAndGet(pay(node, "") ? 1 : 0);
                }
            } catch (IOException | InterruptedException _) {
                // The node was killed. The test checks its exit status.
            }
        });
        paidSinceStart.put(id, paid);
        customers.put(id, customer);
        customer.start();
    }

    private boolean pay(BankProcess node, String padding) throws IOException {
        int memo = memos.incrementAndGet();
        Random random = new Random(memo);
        int payer = random.nextInt(ACCOUNTS);
        int payee = (payer + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
        String command = "pay a" + payer + " a" + payee + " " + (1 + random.nextInt(1000)) + " m" + memo + padding;
        otherAnswers.put(command, "failed: no answer");
        String answer = node.ask(command);
        Matcher paid = PAID.matcher(answer);
        if (!paid.matches()) {
            otherAnswers.put(command, answer);
            return false;
        }
        receipts.put(command, Long.parseLong(paid.group(1)));
        otherAnswers.remove(command);
        return true;
    }

    /** Limits further transfers. Without a limit, the load would only take the processor from a node that starts. */
    void allowTransfers(int count) {
        allowedTransfers.drainPermits();
        allowedTransfers.release(count);
    }

    /** Returns under full load, after each node has acknowledged a transfer and the cluster has acknowledged that many more. */
    void awaitLoad(int transfers) throws Exception {
        for (int id : IDS) {
            await("node " + id + " is ready", () -> nodes.get(id).isReady());
        }
        allowTransfers(1_000_000);
        int target = receipts.size() + transfers;
        await(
                "all nodes acknowledge transfers",
                () -> receipts.size() >= target
                        && paidSinceStart.values().stream().allMatch(paid -> paid.get() > 0));
    }

    void kill(List<Integer> ids) throws InterruptedException {
        ids.forEach(id -> nodes.get(id).signalKill());
        for (int id : ids) {
            nodes.get(id).awaitKilled();
            customers.get(id).interrupt();
            customers.get(id).join(Contexts.DEADLINE.toMillis());
            kills++;
        }
    }

    int kills() {
        return kills;
    }

    void wipe(int id) throws IOException {
        FileSystemUtils.deleteRecursively(data(id));
    }

    private Path data(int id) {
        return directory.resolve("data-" + id);
    }

    private Path log(int id) {
        return directory.resolve("node-" + id + ".log");
    }

    /** Lists a folder of a data directory, which may not exist yet. */
    List<File> files(int id, String folder) {
        File[] files = data(id).resolve(folder).toFile().listFiles();
        return files == null ? List.of() : List.of(files);
    }

    /** Polls often, because a full copy is soon over. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        long until = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (!condition.call()) {
            if (System.nanoTime() - until > 0 || !nodes.values().stream().allMatch(BankProcess::isAlive)) {
                StringBuilder logs = new StringBuilder();
                for (int id : IDS) {
                    String log = Files.readString(log(id));
                    logs.append("\nNode " + id + ":\n").append(log.substring(Math.max(0, log.length() - 4000)));
                }
                throw new AssertionError("A node ended, or the time ran out, before " + what + logs);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(4));
        }
    }

    /**
     * Requires that all nodes have the same ledger, that it has each acknowledged transfer once under its receipt's number and any
     * other at most once, and that the balances follow from it. Returns a summary.
     */
    String assertLedgersMatchReceipts() throws Exception {
        allowTransfers(0);
        for (Thread customer : customers.values()) {
            customer.interrupt();
            customer.join(TimeUnit.MINUTES.toMillis(2));
        }
        // A transfer without an answer cannot be applied after a later one of the same node.
        for (int id : IDS) {
            await("a last transfer succeeds", () -> pay(nodes.get(id), ""));
        }
        assertThat(otherAnswers.values()).allMatch(answer -> answer.startsWith("failed: "));

        List<String> first = ledger(1);
        assertThat(first.stream().distinct().count()).as("distinct transfers").isEqualTo(first.size());
        assertThat(first).allMatch(command -> receipts.containsKey(command) || otherAnswers.containsKey(command));
        receipts.forEach((command, number) ->
                assertThat(first.get(number.intValue() - 1)).isEqualTo(command));
        Map<String, Long> changes = new HashMap<>();
        for (String command : first) {
            String[] words = command.split(" ");
            changes.merge(words[1], -Long.parseLong(words[3]), Long::sum);
            changes.merge(words[2], Long.parseLong(words[3]), Long::sum);
        }
        for (int id : IDS) {
            assertThat(ledger(id).equals(first))
                    .as("node %d has node 1's ledger", id)
                    .isTrue();
            for (Map.Entry<String, Long> change : changes.entrySet()) {
                assertThat(read(id, "balance " + change.getKey()))
                        .endsWith("balance=" + (OPENING_BALANCE + change.getValue()) + "]");
            }
            assertThat(Files.readAllLines(log(id)).stream().filter(line -> line.contains(" ERROR ")))
                    .isEmpty();
        }
        return kills + " kills, " + receipts.size() + " acknowledged transfers, " + otherAnswers.size()
                + " without a receipt, of which " + (first.size() - receipts.size()) + " were applied";
    }

    /** Returns the commands of a node's transfers, in the order of their numbers. */
    private List<String> ledger(int id) throws Exception {
        List<String> commands = new ArrayList<>();
        for (int before = -1; commands.size() > before; ) {
            before = commands.size();
            for (Matcher row = TRANSFER.matcher(read(id, "list " + before)); row.find(); ) {
                commands.add(String.join(" ", "pay", row.group(2), row.group(3), row.group(4), row.group(5)));
                assertThat(Integer.parseInt(row.group(1))).isEqualTo(commands.size());
            }
        }
        return commands;
    }

    private String read(int id, String line) throws Exception {
        String[] answer = new String[1];
        await("node " + id + " answers " + line, () -> {
            answer[0] = nodes.get(id).ask(line);
            return !answer[0].startsWith("failed");
        });
        return answer[0];
    }

    @Override
    public void close() {
        nodes.values().forEach(BankProcess::close);
        customers.values().forEach(Thread::interrupt);
    }
}
