package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Role;
import io.zab.examples.tools.demo.ControlledNode.State;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.page.MemberReport;
import io.zab.http.internal.page.NodeReport;
import io.zab.http.internal.page.PageRoutes;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes the voters of two mock nodes, which are polled only when the test says so. */
@Timeout(120)
@Tag("integration")
class DemoMembersTest {
    private final NodeClient client = new NodeClient();
    private final List<HttpServer> servers = new ArrayList<>();
    private final AtomicReference<MemberReport> reported = new AtomicReference<>();

    @TempDir
    Path directory;

    private ControlledNode leader;

    @AfterEach
    void close() {
        servers.forEach(HttpServer::close);
    }

    @Test
    void promotionIsAnsweredOnlyWhenThePageOffersTheNextChange() throws Exception {
        leader = node(1, Role.LEADING);
        ControlledNode added = node(2, Role.FOLLOWING);
        DemoMembers members = new DemoMembers(List.of(leader, added), 1, client, () -> poll(List.of(1, 2), List.of()));
        poll(List.of(1), List.of());
        while (!added.view().serves()) {
            added.poll();
        }

        members.begin(2, "promote").get();

        MemberReport shown = members.report(true);
        assertThat(shown.pendingVoters()).isEmpty();
        assertThat(members.actions(added.view(), shown)).contains("demote");
    }

    /** Polls the leader until it has reported these members. A poll times out on an overloaded machine. */
    private void poll(List<Integer> voters, List<Integer> pending) throws InterruptedException {
        reported.set(new MemberReport(voters, pending, List.of(), 2, null, null));
        do {
            leader.poll();
        } while (!leader.view().serves());
    }

    /** Answers a change after the demo has seen it in progress. */
    private Response change() {
        try {
            poll(List.of(1), List.of(1, 2));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return Response.json(200, "changed");
    }

    private ControlledNode node(int id, Role role) throws IOException {
        NodeReport report = new NodeReport("demo", id, role, 1, 1, true, null, null, 0, 0, List.of(), List.of(), null);
        HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0));
        servers.add(server);
        server.serve(new PageRoutes(Map.of(NodeReport.PATH, () -> report, MemberReport.PATH, reported::get))
                .or((_, threads) -> CompletableFuture.supplyAsync(this::change, threads)));
        NodeProcess process =
                new NodeProcess(id, "", directory, server.address().getPort());
        return new ControlledNode(process, client, _ -> {}, State.STARTING);
    }
}
