package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.page.PageState.Card;
import io.zab.http.internal.page.PageState.Condition;
import io.zab.http.internal.page.PageState.Summary;
import io.zab.http.internal.page.PageState.Tone;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Presses the demo's buttons. A mock server answers each action, and then fails the polls until the test continues. */
@Tag("long")
class PageButtonsTest {
    private final List<String> actions = new CopyOnWriteArrayList<>();
    private final Routes page = new PageRoutes(
            Map.of(PageRoutes.STATE, PageButtonsTest::state, MemberReport.PATH, PageButtonsTest::members));
    private volatile boolean failingPolls;

    @Test
    void buttonIgnoresClicksUntilThePageShowsTheResultOfItsAction() throws Exception {
        try (Browser browser = new Browser();
                HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0))) {
            server.serve(this::handle);
            browser.open(URI.create("http://127.0.0.1:" + server.address().getPort() + "/"));

            for (String button : List.of("#node-2 [data-action=promote]", "#add-observer")) {
                browser.click(button);
                browser.await(
                        "#summary", summary -> failingPolls && summary.get(0).contains("unreachable"));
                browser.click(button);
                assertThat(browser.texts(button + "[aria-busy=true]"))
                        .as(button)
                        .hasSize(1);

                failingPolls = false;
                browser.awaitText(button + "[aria-busy=false]");
            }
            assertThat(actions).containsExactly("/nodes/2/promote", "/nodes/3/start");
        }
    }

    private CompletableFuture<Response> handle(Request request, Executor threads) {
        if (request.method().equals("POST")) {
            actions.add(request.path());
            failingPolls = true;
            return CompletableFuture.completedFuture(Response.json(200, "done"));
        }
        return failingPolls
                ? CompletableFuture.completedFuture(Response.error(503, "not now"))
                : page.handle(request, threads);
    }

    private static PageState state() {
        List<Card> cards = List.of(
                Card.of(1, Condition.LEADING, 1L, null, ""),
                Card.of(2, Condition.FOLLOWING, 1L, null, "").withControls("/", List.of("promote")));
        return new PageState(
                "demo", null, 0, new Summary(Tone.GOOD, "Healthy", ""), cards, List.of(), List.of(), null, null, null);
    }

    private static MemberReport members() {
        return new MemberReport(List.of(1), List.of(), List.of(), 2, 3, null);
    }
}
