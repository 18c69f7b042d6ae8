package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Timeouts;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.RawClient;
import io.zab.http.internal.http.Routes;
import io.zab.recipes.Coordination;
import io.zab.server.client.NodeClient;
import io.zab.transport.InMemoryNetwork;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the pages of nodes in this JVM: a restored cluster with 50 observers, whose voters then change. */
@Tag("long")
class MembersPageTest {
    private static final String FOUNDER = "1=a:1";
    private static final String ALL = "1=a:1,2=b:1,3=c:1";
    private static final long EXACT_IN_JAVASCRIPT = 1L << 53;

    /** One thread delivers the messages of all 53 nodes. On a busy machine, it cannot meet the default timeouts. */
    private static final Timeouts TIMEOUTS =
            new Timeouts(Duration.ofMillis(500), Duration.ofSeconds(30), Duration.ofSeconds(30));

    private record Running(ZabNode node, Coordination zab) {}

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private Browser browser;

    @TempDir
    Path directory;

    @AfterEach
    void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    @Test
    void pagesShowObserversVoterChangesAndLargeZxids() throws Exception {
        browser = new Browser();
        open.push(browser);
        Running leader = restore();
        Running observer = start("observer", ZabNode.builder().observer().peers(FOUNDER));
        for (int i = 1; i < 50; i++) {
            start("observer-" + i, ZabNode.builder().observer().peers(FOUNDER));
        }
        URI leaderPage = serve(leader);
        browser.open(leaderPage);
        browser.await(
                "#observers .chip",
                chips -> chips.size() == 50 && chips.stream().allMatch(chip -> chip.contains("lag")));
        browser.awaitText("#observers-hint", "50 observers");
        assertThat(browser.texts(".node .part")).containsExactly("Voter");
        browser.screenshot("fifty-observers");

        browser.awaitText("#cluster-id", leader.node.admin().clusterId());

        showsLargeValuesExactly(leader, leaderPage);
        observerFollowsAVoterChange(leader, observer);
        browser.open(leaderPage);
        showsAChangeInProgress(leaderPage);
        assertThat(browser.problems()).isEmpty();
    }

    /** JavaScript rounds numbers above 2^53, so the page must get zxids only as text or as differences. */
    private void showsLargeValuesExactly(Running leader, URI page) throws Exception {
        leader.zab.lock("billing").acquireBlocking();
        assertThat(leader.node.status().committedZxid().value()).isGreaterThan(EXACT_IN_JAVASCRIPT);
        browser.await(
                "#node-1 .epoch",
                all -> all.get(0)
                        .replace(",", "")
                        .equals("" + leader.node.status().epoch()));
        for (String path : List.of(PageRoutes.STATE, MemberReport.PATH)) {
            String json = new NodeClient().get(page, path, Browser.DEADLINE).text();
            assertThat(Pattern.compile("[:,\\[](\\d[\\d.E]*)")
                            .matcher(json.replaceAll("\"[^\"]*\"", ""))
                            .results())
                    .isNotEmpty()
                    .allMatch(number -> new BigDecimal(number.group(1)).longValue() < EXACT_IN_JAVASCRIPT);
        }
    }

    private void observerFollowsAVoterChange(Running leader, Running observer) throws Exception {
        int id = observer.node.status().id().value();
        browser.open(serve(observer));
        browser.awaitText("#node-" + id, "this node", "Observer");
        browser.awaitText("#observers-hint", "This node is an observer");

        start("2", voter(2, ALL));
        start("3", voter(3, ALL));
        VoterChange grow = VoterChange.create().add(2, 3).settingsUpdated();
        // A change waits while the leader's disk is slow, and it shares that disk with 50 observers.
        RawClient.await(
                "the change succeeds",
                () -> leader.node
                        .admin()
                        .change(grow, Browser.DEADLINE)
                        .handle((_, failure) -> failure == null)
                        .join());

        browser.awaitText("#voters", "Voters 1, 2, 3. A quorum needs 2.");
        browser.await(".node .part", List.of("Voter", "Voter", "Voter", "Observer")::equals);
        browser.screenshot("observer-node");
    }

    /** A real change ends between two polls, so this serves a real node's state with other members. */
    private void showsAChangeInProgress(URI leaderPage) throws Exception {
        MemberReport changing = new MemberReport(List.of(1, 2), List.of(2, 3), List.of(), 2, null, null);
        PageState state = PageRoutes.Mapper.RECORDS.beanFrom(
                PageState.class,
                new NodeClient()
                        .get(leaderPage, PageRoutes.STATE, Browser.DEADLINE)
                        .body());
        browser.open(serve(new PageRoutes(Map.of(
                PageRoutes.STATE,
                () -> state,
                MemberReport.PATH,
                () -> changing,
                "/live/upgrade",
                () -> new NodePage.PendingUpgrade(List.of())))));

        browser.awaitText("#voters", "changing from 1, 2 to 2, 3");
        browser.await(".node .part", List.of("Leaving", "Voter", "Joining")::equals);
    }

    private Running restore() throws Exception {
        Path backup = directory.resolve("backup");
        ZabNode old = start("old", voter(1, FOUNDER)).node;
        Zxid zxid = old.admin().backup(backup, Browser.DEADLINE).get();
        old.close();
        Backups.restore(backup, directory.resolve("1"), "default", 1, zxid, 1 << 27);
        return start("1", voter(1, FOUNDER));
    }

    private static ZabNodeBuilder voter(int id, String peers) {
        return ZabNode.builder().id(id).peers(peers).dynamicMembership();
    }

    private Running start(String name, ZabNodeBuilder builder) {
        Coordination zab = Coordination.create();
        ZabNode node = builder.dataDir(directory.resolve(name))
                .segmentBytes(64 << 10)
                .timeouts(TIMEOUTS)
                .proposeTimeout(Browser.DEADLINE)
                .transport(network.transport())
                .mount(zab.mount())
                .start();
        open.push(node);
        return new Running(node, zab);
    }

    private URI serve(Running running) throws IOException {
        NodePage page = new NodePage(running.node, running.zab);
        open.push(page);
        return serve(page.routes());
    }

    private URI serve(Routes routes) throws IOException {
        HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0));
        open.push(server::close);
        server.serve(routes);
        return URI.create("http://127.0.0.1:" + server.address().getPort() + "/");
    }
}
