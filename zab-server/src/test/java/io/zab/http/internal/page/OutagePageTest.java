package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.recipes.AuditLog;
import io.zab.recipes.Hold;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the page while nodes fail. */
@Tag("long")
class OutagePageTest {
    private static final String NONE = "No quorum: 1 of 3 nodes is reachable, and 2 are needed";
    private static final Schedule MONTHLY = Schedule.every(Duration.ofDays(30));

    @Test
    void actionsWithoutAQuorumAreNotDoneAndNeverHappen() throws Exception {
        try (Browser browser = new Browser();
                PagedCluster cluster = new PagedCluster(3);
                AuditLog audit = new AuditLog()) {
            List<JobControl> jobs = IntStream.rangeClosed(1, 6)
                    .<JobControl>mapToObj(i -> cluster.zab.job("job-" + i, MONTHLY))
                    .toList();
            for (JobControl job : jobs) {
                job.pause().get();
            }
            browser.resize(1100, 760);
            browser.open(cluster.url("#jobs?"));
            browser.awaitText("#console-range", "6 of 6");

            cluster.loseQuorum();
            browser.awaitText("#summary", NONE);
            browser.awaitText("#console-problem", "The list is old", "no quorum");
            // One script presses them all, because an action removes the results that have already been shown.
            browser.run("document.querySelectorAll('[data-operation=resume]').forEach(button => button.click())");
            browser.await("#console-result p", lines -> {
                assertThat(browser.texts("#summary").getFirst()).contains(NONE);
                return lines.size() == 6 && lines.stream().noneMatch(line -> line.startsWith("Waiting"));
            });
            browser.screenshot("console-no-quorum");

            assertThat(browser.texts("#console-result p"))
                    .containsExactlyElementsOf(IntStream.rangeClosed(1, 6)
                            .mapToObj(i -> "Not done: resume job job-" + i + ". " + NONE + ".")
                            .toList());
            assertThat(audit.lines()).hasSize(6).contains("resume job \"job-6\" by \"127.0.0.1\": not applied");
            cluster.regainQuorum();
            browser.await("#console-problem", List.of("")::equals);
            for (JobControl job : jobs) {
                assertThat(job.status().get().orElseThrow().isPaused()).isTrue();
            }

            browser.click("a[href='#cluster']");
            String failover = browser.awaitText("#failover-summary", "took over");
            assertThat(failover).matches(".*stopped serving at (\\S+), and served again at (?!\\1).*");
            browser.screenshot("after-outage");
        }
    }

    @Test
    void actionDuringAnElectionIsDone() throws Exception {
        try (Browser browser = new Browser();
                PagedCluster cluster = new PagedCluster(3)) {
            JobControl job = cluster.zab.job("report", MONTHLY);
            job.pause().get();
            browser.open(cluster.url("#jobs?"));
            browser.awaitText("#console-range", "1 of 1");
            if (cluster.served.nodes().awaitLeader() == 1) {
                cluster.node.transferLeadership().get();
            }

            cluster.served.nodes().pause(cluster.served.nodes().awaitLeader());
            browser.click("[data-operation=resume]");

            browser.awaitText("#console-result", "Done: resume job report.");
            assertThat(job.status().get().orElseThrow().isPaused()).isFalse();
        }
    }

    @Test
    void unreachableNodeLeavesItsLastStateAndAnUnknownOutcome() throws Exception {
        try (Browser browser = new Browser();
                PagedCluster cluster = new PagedCluster(1)) {
            Hold first = cluster.zab.lock("first").acquireBlocking();
            browser.open(cluster.url("#cluster"));
            browser.awaitText("#node-1", "first");
            browser.click("a[href='#holds?']");
            first.close();
            cluster.zab.lock("second").acquireBlocking();
            browser.awaitText("#console-list", "second");
            // Polls run one after the other, so the second one from now began after the change.
            browser.run("performance.clearResourceTimings()");
            browser.await(
                    "body",
                    _ -> (Boolean)
                            browser.run(
                                    "return performance.getEntriesByType('resource').filter(each => each.name.endsWith('live/state')).length > 2"));

            cluster.down = true;
            browser.awaitText("#console-problem", "The list is old", "unreachable");
            browser.click("[data-operation=release]");
            browser.click("dialog .confirm");
            browser.awaitText("dialog .problem", "Outcome unknown: release second.", "may still happen");
            browser.awaitText("dialog [aria-disabled=true]", "Release");
            browser.screenshot("console-unknown");

            browser.run("history.back()");
            browser.await("dialog", List::isEmpty);
            browser.awaitText("#summary", "Node unreachable");
            assertThat(browser.awaitText("main.stale #node-1", "lock"))
                    .contains("second")
                    .doesNotContain("first");
        }
    }

    @Test
    void actionEndsOnceThePageSeesThatItsNodeIsFrozen() throws Exception {
        try (Browser browser = new Browser();
                PagedCluster cluster = new PagedCluster(1)) {
            cluster.zab.job("report", MONTHLY).pause().get();
            browser.open(cluster.url("#jobs?"));
            browser.awaitText("#console-range", "1 of 1");

            cluster.first = (_, _) -> new CompletableFuture<>();
            browser.click("[data-operation=resume]");

            browser.awaitText("#console-result", "Outcome unknown: resume job report. The node has stopped answering.");
            cluster.first = Routes.NONE;
            browser.click("[data-operation=resume][aria-busy=false]");
            browser.awaitText("#console-result", "Done: resume job report.");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {200, 3_600_000})
    void quorumThatFallsDuringAnActionIsReportedInPlainWords(long deadlineMillis) throws Exception {
        try (Browser browser = new Browser();
                PagedCluster cluster = new PagedCluster(3)) {
            cluster.zab.job("report", MONTHLY).pause().get();
            browser.open(cluster.url("#jobs?"));
            browser.awaitText("#console-range", "1 of 1");
            // This stands for an action that has passed its check of the quorum.
            cluster.first = (request, _) -> {
                if (!request.method().equals("POST")) {
                    return null;
                }
                cluster.served.nodes().isolate(1);
                return cluster.node
                        .propose(new byte[1], Duration.ofMillis(deadlineMillis))
                        .handle((_, failure) -> Response.failure(failure, true));
            };

            browser.click("[data-operation=resume]");

            assertThat(browser.awaitText("#console-result", "resume job report. "))
                    .containsAnyOf(NONE, deadlineMillis > 200 ? NONE : "The cluster did not answer in time.")
                    .doesNotContain("Phase", "deadline", "idempotent");
        }
    }
}
