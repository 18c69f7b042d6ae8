package io.zab.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.recipes.ConsoleData;
import io.zab.recipes.Coordination;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.WorkQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows the operator's pages: applies their settings, runs their commands and compares the output. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the pages show Unix paths")
class HowToCommandsTest {
    @TempDir
    Path directory;

    @Test
    void clusterIsInstalledOperatedAndRestored() throws Exception {
        try (DocumentedServers servers = new DocumentedServers(directory)) {
            servers.followPage("operate/install.md");
            servers.followPage("reference/cli.md");
            servers.followPage("reference/http-api.md");
            servers.followSection("operate/bad-release.md", "Replicas differ");
            servers.followPage("operate/monitor.md");
            servers.followPage("operate/operate.md");
            servers.followSection("operate/memory.md", "Set the budget and quotas");
            servers.expect(1, "zab quota mail none", "");
            servers.expect(1, "zab budget default", "...256.0 MiB...");
            Properties settings = servers.serviceSettings("operate/scale-out.md");
            settings.setProperty("zab.namespace", "billing");
            settings.setProperty("zab.application", "billing");
            settings.setProperty("zab.startup-timeout", "60s");
            settings.setProperty("zab.timeouts.follower", "5s");
            try (Zab zab = Zab.start(settings)) {
                runBillingService(zab);
                servers.followSection("operate/clients.md", "Share a cluster");
                servers.followPage("operate/scale-out.md");
                servers.followPage("operate/troubleshoot.md");
                servers.followPage("operate/console.md");
                servers.followSection("reference/operator-port.md", "Nodes from the builder");
                servers.followSection("operate/memory.md", "Clear a backlog");
                servers.systemctl(4, "stop");
            }
            // ErasePageTest follows the last section.
            servers.followOn(1, "operate/recover.md", "# Back up and recover", "## Erase deleted data");
            servers.expect(3, "zab config get billing:limit", "100");
        }
    }

    @Test
    void clusterGrowsShrinksAndReplacesAMachine() throws Exception {
        String page = "operate/change-voters.md";
        try (DocumentedServers servers = new DocumentedServers(directory)) {
            servers.edit(1, "zab.peers=1=zab-1:7400");
            servers.systemctl(1, "start");
            servers.expect(1, "zab put greeting hello", "1:1");

            servers.followSection(page, "Grow from one voter to three");
            // The other sections assume voters that were started with the list of three.
            servers.systemctl(1, "restart");
            servers.followSection(page, "Grow from three voters to five");
            servers.followSection(page, "Shrink, or remove the leader");
            servers.followSection(page, "Replace a machine");

            // The two rolling restarts that disable dynamic membership.
            for (String setting : List.of("", "zab.dynamic-membership=false")) {
                for (int id : List.of(1, 2, 6)) {
                    servers.edit(id, setting);
                    servers.systemctl(id, "restart");
                    servers.expect(id, "zab get greeting", "hello");
                }
            }
            servers.expect(6, "zab members", "...level 1...");
        }
    }

    @Test
    void heldUpgradeIsFinished() throws Exception {
        try (DocumentedServers servers = new DocumentedServers(directory)) {
            servers.edit(1, "zab.peers=1=zab-1:7400\nzab.hold-upgrades=true");
            servers.systemctl(1, "start");
            servers.expect(1, "zab put greeting hello", "1:1");
            servers.edit(1, "zab.payload-max=2MB");
            servers.systemctl(1, "restart");

            servers.followSection("operate/upgrade.md", "Finish an upgrade");
        }
    }

    @Test
    void tourWritesThroughOneNodeAndReadsThroughAnother() throws Exception {
        List<String> commands = Files.readAllLines(Path.of("../zab-examples/README.md")).stream()
                .takeWhile(line -> !line.equals("### 3. Kill the leader"))
                .filter(line -> line.startsWith("zab "))
                .map(line -> line.substring("zab ".length()).replace("\"", ""))
                .map(line ->
                        line.startsWith("start ") ? line + " &" : line.replace("--server", "--timeout 60000 --server"))
                .toList();
        int last = commands.size() - 1;

        try (LocalShell shell = new LocalShell(directory)) {
            shell.script(commands.subList(0, last));

            assertThat(shell.run(0, commands.get(last)).out()).isEqualToIgnoringNewLines("hello");
        }
    }

    /** Leaves what the pages examine: waiting messages, a retry, a dead letter, a failed job and a held lock. */
    private static void runBillingService(Zab zab) throws Exception {
        zab.queue("orders", Codec.strings()).offer("bill 1042").get();
        Coordination shipping = zab.inNamespace("shipping");
        shipping.queue("orders", Codec.strings()).offer("ship 1042").get();

        WorkQueue<String> mails =
                ConsoleData.bury(zab.coordination(), "mails", Codec.strings(), List.of("welcome ada"), "SMTP timeout");
        for (int i = 0; i < 3; i++) {
            mails.offer("reminder").get();
        }
        WorkQueue<String> webhooks = zab.queue("webhooks", Codec.strings());
        webhooks.offer("order 1042").get();
        Duration hour = Duration.ofHours(1);
        webhooks.take(hour, hour)
                .get()
                .orElseThrow()
                .nack(hour, "partner answered 503")
                .get();
        zab.job("report", Schedule.every(Duration.ofDays(1))).run(_ -> {
            throw new IOException("disk full");
        });
        RawClient.await(
                "the job exists", () -> zab.jobControl("report").status().join().isPresent());
        zab.jobControl("report").trigger().get();
        zab.lock("ledger").acquireBlocking();
    }
}
