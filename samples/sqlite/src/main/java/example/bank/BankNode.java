package example.bank;

import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.embedded.Zab;
import io.zab.recipes.job.Schedule;
import io.zab.sqlite.Sqlite;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.concurrent.ExecutionException;

/** Runs one node until its input ends. It is configured by ZAB_ID, ZAB_PEERS, ZAB_DATA_DIR and the other variables. */
public final class BankNode {
    static final String COMMANDS = "open NAME BALANCE, pay PAYER PAYEE AMOUNT MEMO, balance NAME or list AFTER";

    private BankNode() {}

    public static void main(String[] args) throws Exception {
        var bank = Bank.newMount();
        try (Zab zab = Zab.fromEnvironment(builder -> builder.mount(bank))) {
            zab.node().awaitReady(Duration.ofMinutes(30));
            // The recipes work beside the database. One node runs each report.
            zab.job("report", Schedule.every(Duration.ofMinutes(1)))
                    .run(_ -> System.out.println(
                            "report: " + Sqlite.query(bank, Bank::transferCount).get() + " transfers"));
            System.out.println("ready");
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                System.out.println(execute(bank, line));
            }
        }
    }

    private static Object execute(Mount<Command, Long, Bank> bank, String line) throws InterruptedException {
        String[] words = line.strip().split("\\s+", 5);
        try {
            if (words[0].equals("open") && words.length == 3) {
                bank.propose(new Command.Open(words[1], Long.parseLong(words[2])))
                        .get();
                return "opened";
            } else if (words[0].equals("pay") && words.length == 5) {
                var pay = new Command.Pay(words[1], words[2], Long.parseLong(words[3]), words[4]);
                return "transfer " + bank.propose(pay).get();
            } else if (words[0].equals("balance") && words.length == 2) {
                return Sqlite.query(bank, db -> Bank.account(db, words[1]))
                        .get()
                        .map(String::valueOf)
                        .orElse("absent");
            } else if (words[0].equals("list") && words.length == 2) {
                long after = Long.parseLong(words[1]);
                return Sqlite.query(bank, db -> Bank.transfersAfter(db, after)).get();
            }
            return "Use " + COMMANDS;
        } catch (NumberFormatException _) {
            return "Not a number. Use " + COMMANDS;
        } catch (ExecutionException e) {
            String outcome = e.getCause() instanceof CommandRejectedException ? "rejected: " : "failed: ";
            return outcome + e.getCause().getMessage();
        }
    }
}
