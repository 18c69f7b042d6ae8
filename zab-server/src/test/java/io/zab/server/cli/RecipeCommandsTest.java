package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.json.JsonReader;
import io.zab.http.internal.recipes.ServedCluster;
import io.zab.recipes.Hold;
import io.zab.recipes.Limits;
import io.zab.recipes.job.Job;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.QueueOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the output and exit status of the recipes' commands, except {@code lock}. */
@Tag("integration")
class RecipeCommandsTest {
    private static ServedCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = new ServedCluster(2);
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    void takePrintsMessagesByPriorityAndAcknowledgesThem() throws Exception {
        ok("queue", "offer", "mail", "low");
        ok("queue", "offer", "mail", "high é", "--priority", "5");
        ok("queue", "offer", "mail", "later", "--delay", "3600000");

        assertThat(ok("queue", "take", "mail", "--wait", "50000")).isEqualTo("high é\n");
        assertThat(ok("queue", "take", "mail", "--wait", "50000", "--raw")).isEqualTo("low");
        assertFails(1, "No message is ready", "queue", "take", "mail");
        assertThat(ok("queue", "stats", "mail")).startsWith("ready=0 delayed=1 leased=0 dead=0");
    }

    @Test
    void budgetAndQuotaRefuseDataUntilTheyAreRaised() throws Exception {
        assertFails(2, "with a unit", "budget", "512");
        assertFails(2, "ASCII letters", "quota", "a b", "1MB");
        ok("quota", "tight", "0MB");
        assertFails(1, "its quota is 0", "queue", "offer", "tight:out", "x");
        assertThat(ok("budget", "100GB")).contains("budget  102400.0 MiB", "quota   tight: 0.0 MiB of 0.0 MiB");

        ok("quota", "tight", "none");
        ok("queue", "offer", "tight:out", "x");
        assertThat(ok("budget", "default")).contains("budget  256.0 MiB").doesNotContain("quota");
    }

    @Test
    void stuckHoldOfAnyKindIsListedAndReleasedByItsToken() throws Exception {
        Hold stuck = cluster.nodes().get(2).zab().semaphore("stuck", 3).acquireBlocking(2);
        assertThat(ok("holds", "list", "stuck")).isEqualTo(stuck.token() + "\t2\t2\n");
        assertFails(1, "No hold has the token", "holds", "release", "stuck", "" + (stuck.token() + 1));
        assertThat(stuck.isValid()).isTrue();

        assertThat(ok("holds", "release", "stuck", "" + stuck.token())).isEmpty();

        assertThat(stuck.isValid()).isFalse();
        assertThat(ok("holds", "list", "stuck")).isEmpty();
    }

    @Test
    void releaseOfAnHttpClientsHoldSaysThatTheLockLingersUntilItIsReleasedNow() throws Exception {
        String token =
                "" + cluster.send(1, "POST /locks/lent?ttl=600000").json().get("token");

        for (int i = 0; i < 2; i++) {
            assertThat(ok("holds", "release", "lent", token)).contains("lingers for up to about 750 s", "add --now");
        }
        assertThat(cluster.send(2, "POST /locks/lent?wait=0").status()).isEqualTo(409);
        for (CommandRun list : new CommandRun[] {start("holds", "list", "lent"), start("holds", "all")}) {
            assertThat(list.status()).isZero();
            assertThat(list.out()).contains(token).doesNotContain("lingers");
            assertThat(list.err()).contains("Hold " + token + " has ended, but its lock lingers");
        }

        assertThat(ok("holds", "release", "lent", token, "--now")).isEmpty();
        assertThat(ok("holds", "list", "lent")).isEmpty();
    }

    @Test
    void jobIsPausedTriggeredAndListedWithItsOutcome() throws Exception {
        assertFails(1, "There is no job", "job", "trigger", "report");
        Job job = cluster.nodes().get(2).zab().job("report", Schedule.every(Duration.ofDays(300)));
        try (JobRunner _ = job.run(_ -> {
            throw new IllegalStateException("no printer");
        })) {
            RawClient.await("the job", () -> job.status().join().isPresent());

            ok("job", "pause", "report");
            ok("job", "trigger", "report");
            RawClient.await(
                    "the run",
                    () -> job.status().join().flatMap(JobStatus::lastRun).isPresent());

            assertThat(ok("job", "list")).startsWith("report\t").contains("\ttrue\t", "FAILED");
            assertThat(ok("job", "status", "report")).contains("no printer");
            ok("job", "resume", "report");
            assertThat(job.status().join().orElseThrow().isPaused()).isFalse();
        }
    }

    @Test
    void stuckRunIsReleasedByTheTokenInItsStatus() throws Exception {
        assertFails(1, "There is no job", "job", "release", "stuck", "1");
        CompletableFuture<JobRun> started = new CompletableFuture<>();
        Job job = cluster.nodes().get(2).zab().job("stuck", Schedule.every(Duration.ofDays(300)));
        try (JobRunner _ = job.run(run -> {
            started.complete(run);
            new CountDownLatch(1).await();
        })) {
            job.trigger().join();
            JobRun run = started.get(60, TimeUnit.SECONDS);
            assertThat(ok("job", "status", "stuck")).endsWith("\t" + run.token() + "\n");
            assertFails(1, "No run has the token", "job", "release", "stuck", "" + (run.token() + 1));

            ok("job", "release", "stuck", "" + run.token());

            assertThat(run.isValid()).isFalse();
            assertThat(ok("job", "status", "stuck")).contains("INTERRUPTED");
        }
        ok("job", "remove", "stuck");
    }

    @Test
    void commandsKeepToTheBoundsOfAnApplicationsQueue() throws Exception {
        cluster.nodes()
                .get(2)
                .zab()
                .queue("small", Codec.bytes(), QueueOptions.defaults().maxMessages(2))
                .offer(new byte[] {'a'})
                .join();

        ok("queue", "offer", "small", "b");

        assertFails(1, "small", "queue", "offer", "small", "c");
        assertThat(ok("queue", "take", "small", "--wait", "50000")).isEqualTo("a\n");
    }

    @Test
    void ackFindsTheNodeThatIssuedTheReceipt() throws Exception {
        ok("queue", "offer", "receipts", "m");
        Object receipt = cluster.send(2, "POST /queues/receipts/take?wait=50000&lease=600000")
                .json()
                .get("receipt");

        ok("queue", "extend", "receipts", "" + receipt, "--lease", "600000");
        ok("queue", "ack", "receipts", "" + receipt);

        assertFails(1, "has expired or ended", "queue", "ack", "receipts", "" + receipt);
    }

    @Test
    void messageWaitsForItsTime() throws Exception {
        ok("queue", "offer", "timed", "future", "--at", "2999-01-01T00:00:00Z");
        ok("queue", "offer", "timed", "past", "--at", "2001-01-01T09:00:00+02:00");
        assertFails(2, "use a time such as", "queue", "offer", "timed", "x", "--at", "tomorrow");
        assertFails(2, "only one", "queue", "offer", "timed", "x", "--at", "2999-01-01T00:00:00Z", "--delay", "1");

        assertThat(ok("queue", "take", "timed", "--wait", "50000")).isEqualTo("past\n");
        assertThat(ok("queue", "stats", "timed")).startsWith("ready=0 delayed=1");
    }

    @Test
    void deadLetterIsListedAndRedriven() throws Exception {
        String id = ok("queue", "offer", "poison", "bad\nline").trim();
        for (int attempt = 1; attempt <= 10; attempt++) {
            String taken = ok("queue", "take", "poison", "--no-ack", "--wait", "50000");
            ok("queue", "nack", "poison", taken.lines().findFirst().orElseThrow(), "--cause", "a&b\nc");
        }
        assertThat(ok("queue", "dead", "poison")).isEqualTo(id + "\t10\tbad\\nline\n");
        assertThat(ok("queue", "dead", "poison", "--causes")).endsWith("line\t0\ta&b c\n");

        ok("queue", "redrive", "poison", id);

        assertFails(1, "no dead letter", "queue", "discard", "poison", id);
        assertThat(ok("queue", "stats", "poison")).startsWith("ready=1");
    }

    @Test
    void configKeyIsChangedConditionallyAndRolledBack() throws Exception {
        String key = "db/url?a=b&c d";
        String first = ok("config", "put", key, "one", "--if-revision", "0").trim();
        assertFails(1, "Condition failed", "config", "put", key, "two", "--if-revision", "0");
        ok("config", "put", key, "two", "--if-revision", first);

        String third = ok("config", "rollback", key, first).trim();

        assertThat(ok("config", "get", key)).isEqualTo("one\n");
        assertThat(ok("config", "history", key).lines().map(line -> line.split("\t")[3]))
                .containsExactly("one", "two", "one");
        assertThat(ok("config", "list", "db/")).isEqualTo(key + "\t" + third + "\tone\n");
        ok("config", "delete", key);
        assertFails(1, "There is no key", "config", "get", key);
    }

    @Test
    void listJoinsAllPages() throws Exception {
        for (int i = 0; i < 5; i++) {
            cluster.send(1, "PUT /config/keys/paged/" + i, "x".repeat(Limits.VALUE_BYTES));
        }
        assertThat(cluster.send(1, "GET /config/keys?prefix=paged/").json()).containsEntry("more", true);

        assertThat((List<?>) JsonReader.parseObject(ok("config", "list", "paged/", "--json"))
                        .get("entries"))
                .hasSize(5);
        assertFails(2, "Watch a longer prefix", "config", "watch", "paged/");
    }

    @Test
    void watchPrintsTheCurrentKeysAndThenTheChanges() throws Exception {
        String first = ok("config", "put", "flags/a", "1").trim();
        CommandRun watch = start("config", "watch", "flags/", "--count", "3");
        cluster.nodes().await(() -> watch.out().contains("flags/a"));

        String second = ok("config", "put", "flags/b", "\u001b[2J").trim();
        ok("config", "delete", "flags/a");

        assertThat(watch.status()).isZero();
        assertThat(watch.out())
                .matches("reset\t\\d+\nput\t" + first + "\tflags/a\t1\nput\t" + second
                        + "\tflags/b\t\\\\u001b\\[2J\ndelete\t\\d+\tflags/a\n");
    }

    @Test
    void joinPrintsTheItemsOfItsWorker() throws Exception {
        ok("work", "put", "shards", "one", "--weight", "4");
        assertThat(ok("work", "list", "shards")).isEqualTo("one\t4\t-\t0\n");

        CommandRun join = start("work", "join", "shards", "--ttl", "600000");
        cluster.nodes().await(() -> join.out().startsWith("start\tone\t"));
        assertThat(ok("work", "list", "shards")).startsWith("one\t4\t1\t");
        ok("work", "remove", "shards", "one");
        cluster.nodes().await(() -> join.out().contains("stop\tone\t"));

        join.closeOutput();
        join.status();
        // The worker has left, so the name is free.
        cluster.nodes().await(() -> cluster.send(1, "GET /queues/shards").status() == 200);
    }

    @Test
    void invalidInputExitsWithTwo() throws Exception {
        assertFails(2, "queue name must have 1 to 512 bytes", "queue", "offer", "", "m");
        assertFails(2, "at most 262144 bytes", "config", "put", "a", "x".repeat(Limits.VALUE_BYTES + 1));
        assertFails(2, "weight is \"0\"", "work", "put", "group", "item", "--weight", "0");
        assertFails(2, "not a valid receipt", "queue", "ack", "mail", "../take");
    }

    @Test
    void busyLockDoesNotStartTheCommand() throws Exception {
        cluster.send(2, "POST /locks/busy?ttl=600000");

        CommandRun run = new CommandRun(
                "lock",
                "busy",
                "--wait",
                "0",
                "--server",
                "" + cluster.url(1),
                "--timeout",
                "50000",
                "--",
                "no-such-program");

        assertThat(run.status()).isOne();
        assertThat(run.err()).contains("The lock is busy");
    }

    private static CommandRun start(String... arguments) {
        Stream<String> options = Stream.of("--server", cluster.url(1) + "," + cluster.url(2), "--timeout", "50000");
        return new CommandRun(Stream.concat(Stream.of(arguments), options).toArray(String[]::new));
    }

    private static String ok(String... arguments) throws Exception {
        CommandRun run = start(arguments);
        assertThat(run.status()).as(run::err).isZero();
        return run.out();
    }

    private static void assertFails(int status, String message, String... arguments) throws Exception {
        CommandRun run = start(arguments);
        assertThat(run.status()).as(run::err).isEqualTo(status);
        assertThat(run.err()).contains(message);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void nameWithoutItsNamespaceGetsAHint() throws Exception {
        ok("queue", "offer", "shop:out", "x");
        ok("config", "put", "shop:max", "1");
        Hold hold = cluster.nodes().get(1).zab().lock("shop:stock").acquireBlocking();
        for (String line : new String[] {"queue dead out", "holds list stock", "config put max 5"}) {
            String[] words = line.split(" ", -1);
            CommandRun run = start(words);
            assertThat(run.status()).isZero();
            assertThat(run.err()).contains("shop:" + words[2]);
            assertThat(run.out()).doesNotContain("shop");
        }
        hold.close();
    }
}
