package io.zab.http.internal.page;

import static io.zab.server.program.ExitStatus.NO_QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.recipes.AuditLog;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.Schedule;
import io.zab.server.cli.CommandRun;
import io.zab.server.client.NodeClient.Answer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the page's routes and the commands report without a quorum. */
@Tag("integration")
class OutageTest {
    private static final String NONE = "No quorum: 1 of 3 nodes is reachable, and 2 are needed";

    private static final List<String> ACTIONS = List.of(
            "POST /console/trigger?name=a&",
            "POST /console/pause?name=a&",
            "POST /console/resume?name=a&",
            "POST /console/remove?name=a&",
            "POST /console/end?name=a&seen=1&",
            "POST /console/release?name=a&seen=1&",
            "POST /console/redrive?name=a&seen=1&",
            "POST /console/discard?name=a&seen=1&",
            "POST /console/retry?name=a&seen=1&",
            "POST /console/redrive-all?name=a&seen=1&filter=b&",
            "POST /console/discard-all?name=a&seen=1&",
            "POST /console/set?name=a&seen=0&",
            "POST /console/rollback?name=a&seen=1&to=1&",
            "POST /console/delete?name=a&seen=1&",
            "POST /console/purge/counters?prefix=a&seen=1&",
            "POST /jobs/a/pause?",
            "DELETE /jobs/a/runs/1?",
            "DELETE /holds/a/1?",
            "POST /queues/a/dead/1?",
            "PUT /config/keys/a?",
            "DELETE /config/keys/a?",
            "POST /config/rollback/a?to=1&");

    private static CommandRun command(PagedCluster cluster, int status, String line) throws Exception {
        return CommandRun.expect(status, (Object[]) (line + " --server " + cluster.url("")).split(" "));
    }

    @Test
    void refusedActionIsAuditedUnderItsUsualName() throws Exception {
        try (PagedCluster cluster = new PagedCluster(3)) {
            List<String> usual;
            try (AuditLog audit = new AuditLog()) {
                for (String action : ACTIONS) {
                    cluster.served.send(1, action + "timeout=50000");
                }
                usual = audit.actions();
            }
            cluster.loseQuorum();

            try (AuditLog audit = new AuditLog()) {
                for (String action : ACTIONS) {
                    Answer answer = cluster.served.send(1, action + "timeout=20");
                    assertThat(answer.json())
                            .as(action)
                            .containsEntry("error", NONE)
                            .containsEntry("outcome", "not_applied");
                }
                assertThat(audit.actions()).hasSameSizeAs(ACTIONS).isEqualTo(usual);
                assertThat(audit.lines()).allMatch(line -> line.endsWith(": not applied"));
            }
        }
    }

    @Test
    void commandNamesItselfAndTheOutageAndNeverActsLater() throws Exception {
        try (PagedCluster cluster = new PagedCluster(3)) {
            JobControl job = cluster.zab.job("report", Schedule.every(Duration.ofDays(30)));
            job.pause().get();
            cluster.loseQuorum();

            assertThat(command(cluster, 0, "status").out()).contains("quorum     no: 1 of 3 nodes is reachable");
            assertThat(command(cluster, NO_QUORUM, "job resume report --timeout 200")
                            .err())
                    .contains("Not done: zab job resume report", NONE)
                    .doesNotContain("Phase");
            assertThat(command(cluster, NO_QUORUM, "put key secret --timeout 200")
                            .err())
                    .contains("Not done: zab put key", NONE)
                    .doesNotContain("Phase", "secret");
            assertThat(command(cluster, NO_QUORUM, "job list --timeout 200").err())
                    .contains(NONE);
            assertThat(command(cluster, NO_QUORUM, "finish-upgrade --timeout 200")
                            .err())
                    .contains("Not done: zab finish-upgrade", NONE);
            assertThat(command(cluster, NO_QUORUM, "holds release ledger 7 --yes")
                            .err())
                    .contains("Not done: zab holds release ledger 7", NONE, "give --timeout");

            cluster.regainQuorum();
            assertThat(job.status().get().orElseThrow().isPaused()).isTrue();
            assertThat(command(cluster, 1, "get key --timeout 60000").err()).contains("no key");
            assertThat(command(cluster, 0, "status").out()).doesNotContain("quorum     no");
        }
    }

    @Test
    void silentlyCutOffNodeGivesUpLongBeforeTheTimeout() throws Exception {
        try (PagedCluster cluster = new PagedCluster(3)) {
            cluster.served.nodes().isolate(1);

            Answer answer = cluster.served.send(1, "POST /console/set?name=a&seen=0&timeout=3600000", "1");

            assertThat(answer.json()).containsEntry("error", NONE).containsEntry("outcome", "not_applied");
            cluster.served.nodes().heal();
            cluster.zab.counter("later").addAndGet(1).get();
            assertThat(cluster.zab.config().get("a").get()).isEmpty();
        }
    }
}
