package io.zab.examples.processes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.Replicated;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.transport.netty.NettyTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The node program of {@link RecordProcessTest}. Its arguments are its id, the peers, its directory and a name for this process.
 * It prints each transfer's outcome, and the whole ledger for each line of its input.
 */
final class BankNode {
    private static final int ACCOUNTS = 6;
    private static final int CALLERS = 3;

    /** Every transfer takes the next ticket, so all of them conflict. */
    record Bank(Map<Integer, Long> balances, Map<String, Long> counters, Map<Long, String> ledger) {
        long transfer(String name) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            long amount = random.nextLong(1, 100);
            balances.merge(random.nextInt(ACCOUNTS), -amount, Long::sum);
            balances.merge(random.nextInt(ACCOUNTS), amount, Long::sum);
            long ticket = counters.merge("tickets", 1L, Long::sum);
            ledger.put(ticket, name);
            return ticket;
        }

        long total() {
            return balances.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private final Replicated<Bank> bank = Replicated.of(1, "bank", Bank.class);
    private final PrintStream events = System.out;

    private BankNode() {}

    public static void main(String[] arguments) throws IOException {
        new BankNode().serve(arguments);
    }

    private void serve(String[] arguments) throws IOException {
        System.setOut(System.err);
        try (ZabNode node = ZabNode.builder()
                .id(Integer.parseInt(arguments[0]))
                .peers(arguments[1])
                .fixedVoters() // Otherwise the nodes learn each other's own addresses, and bypass the delay.
                .dataDir(Path.of(arguments[2]))
                .transport(NettyTransport.plaintext())
                .snapshotEvery(100, 1 << 20)
                .mount(bank.mount())
                .start()) {
            AtomicLong numbers = new AtomicLong();
            for (int caller = 0; caller < CALLERS; caller++) {
                Thread.ofVirtual().start(() -> {
                    while (true) {
                        long number = numbers.incrementAndGet();
                        if (number % 4 == 0) {
                            audit();
                        } else {
                            transfer(node, arguments[3] + "-" + number);
                        }
                        Background.pace(10);
                    }
                });
            }
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            while (in.readLine() != null) {
                Bank state = bank.await(Optional::of, Duration.ofMinutes(1)).join();
                state.ledger().forEach((ticket, name) -> print("ENTRY " + ticket + " " + name));
                print("TOTAL " + state.total());
            }
        }
    }

    private void transfer(ZabNode node, String name) {
        long called = System.nanoTime();
        print(bank.update(all -> all.transfer(name), Duration.ofSeconds(3))
                .handle((ticket, failure) -> failure != null
                        ? describe(name, failure)
                        : "DONE " + name + " " + ticket + " " + called + " " + System.nanoTime() + " "
                                + (node.status().role() == Role.LEADING))
                .join());
    }

    private void audit() {
        print(bank.update(Bank::total)
                .handle((total, failure) -> failure != null ? describe("audit", failure) : "AUDIT " + total)
                .join());
    }

    private static String describe(String name, Throwable failure) {
        return switch (failure) {
            case NotAppliedException _ -> "REFUSED " + name;
            case OutcomeUnknownException _ -> "UNKNOWN " + name;
            default -> "ERROR " + failure;
        };
    }

    /** A line is either complete or absent after {@code kill -9}. */
    private void print(String line) {
        events.print(line + "\n");
    }
}
