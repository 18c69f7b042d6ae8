package io.zab.spring.consumer;

import static io.zab.spring.Contexts.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.spring.Contexts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Kills the outbox application during an outage and again during its recovery. Closing a child sends SIGKILL. */
record OutboxCrashes(Path jar, Path directory, Postgres database, String peers) {
    static void assertNoOrderIsLost(Path jar, Path directory) throws Exception {
        try (Postgres database = new Postgres()) {
            new OutboxCrashes(jar, directory, database, Contexts.peers(1)).run();
        }
    }

    private void run() throws Exception {
        Set<String> received = ConcurrentHashMap.newKeySet();
        database.query("create table orders(id uuid primary key)");
        try (ChildProcess placing = application("--place")) {
            try (Zab voter = voter()) {
                voter.queue("placed", Codec.strings()).consume(32, message -> received.add(message.value()));
                placing.awaitOutput("(process running for");
                await("orders arrive", () -> received.size() >= 100);
            }
            await("orders wait for the cluster", () -> unsent() >= 500);
        }
        assertThat(committed()).hasSizeGreaterThan(received.size());

        try (Zab voter = voter()) {
            voter.queue("placed", Codec.strings()).consume(32, message -> received.add(message.value()));
            // A slow delete keeps the relay between its send and its completion.
            database.query("create function stall() returns trigger language plpgsql as"
                    + " 'begin perform pg_sleep(600); return old; end';"
                    + " create trigger stall before delete on event_publication for each row execute function stall()");
            String stalled = " from pg_stat_activity where wait_event = 'PgSleep'";
            try (ChildProcess recovering = application("--outbox.retry=5s")) {
                recovering.awaitOutput("(process running for");
                await(
                        "the relay has sent",
                        () -> database.query("select pid" + stalled).size() >= 8);
            }
            database.query("select pg_terminate_backend(pid)" + stalled + "; drop function stall cascade");
            assertThat(unsent()).isPositive();

            try (ChildProcess last = application("--outbox.retry=5s")) {
                last.awaitOutput("(process running for");
                await("the outbox is empty", () -> unsent() == 0);
            }
            List<String> committed = committed();
            await("every order has arrived", () -> received.containsAll(committed));
            assertThat(received).hasSameSizeAs(committed);
        }
    }

    private List<String> committed() throws Exception {
        return database.query("select row_to_json(orders) from orders");
    }

    private int unsent() throws Exception {
        return Integer.parseInt(
                database.query("select count(*) from event_publication").get(0));
    }

    private Zab voter() {
        Properties settings = new Properties();
        settings.putAll(Map.of("zab.id", "1", "zab.peers", peers, "zab.cluster", "shop", "zab.tls.enabled", "false"));
        settings.setProperty("zab.data-dir", directory.resolve("voter").toString());
        return Zab.start(settings);
    }

    private ChildProcess application(String option) throws Exception {
        return ChildProcess.java(
                directory,
                "-Djava.io.tmpdir=" + directory,
                "-jar",
                jar.toString(),
                "--zab.observer=true",
                "--zab.peers=" + peers,
                "--zab.cluster=shop",
                "--zab.tls.enabled=false",
                "--zab.recipes.lease=10s",
                "--spring.main.keep-alive=true",
                "--spring.datasource.url=jdbc:" + database.url(),
                "--spring.modulith.events.staleness.check-intervall=5s",
                option);
    }
}
