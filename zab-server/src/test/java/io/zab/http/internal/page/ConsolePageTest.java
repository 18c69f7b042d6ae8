package io.zab.http.internal.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.embedded.Zab;
import io.zab.http.internal.access.ApiSecurity;
import io.zab.http.internal.admin.UpgradeRoute;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.recipes.ConsoleData;
import io.zab.http.internal.recipes.ServedCluster;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.config.TextCodecs;
import io.zab.recipes.internal.process.LocalProcess;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.QueueStats;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operates a node with tokens from a browser. */
@Tag("long")
class ConsolePageTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private Browser browser;
    private Coordination zab;

    @Test
    void pageShowsARefusalThatNoTokenCures() throws Exception {
        try (Browser started = new Browser();
                ServedCluster cluster = new ServedCluster(1);
                NodePage page = new NodePage(
                        cluster.nodes().node(1), cluster.nodes().get(1).zab());
                HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0))) {
            server.serve(
                    page.routes(),
                    (request, _) -> request.path().equals(PageRoutes.STATE)
                            ? Gate.Decision.rejected(Response.error(403, "Only this machine"))
                            : Gate.Decision.ADMITTED);

            started.open(URI.create("http://127.0.0.1:" + server.address().getPort() + "/"));

            started.awaitText("#summary", "Access denied", "Only this machine");
            assertThat(started.texts("#sign-in")).isEmpty();
        }
    }

    @Test
    void operatorControlsJobsDeadLettersLocksAndSettings(@TempDir Path directory) throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), TOKEN + " read,write,admin\n" + TOKEN + "r read");
        try (Browser started = new Browser();
                ServedCluster cluster = new ServedCluster(1);
                ApiSecurity security = new ApiSecurity(null, null, tokens);
                NodePage page = new NodePage(
                        cluster.nodes().node(1), cluster.nodes().get(1).zab());
                HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0))) {
            browser = started;
            zab = cluster.nodes().get(1).zab();
            server.serve(page.routes().or(cluster.recipes(1)), security);
            browser.resize(1100, 440);
            browser.open(URI.create("http://127.0.0.1:" + server.address().getPort() + "/#settings?"));
            signIn(TOKEN + "r");
            browser.awaitText("#console-denied", "lacks the right write");
            browser.awaitText("[aria-disabled=true]", "Add a setting");
            browser.click("#console-denied button");
            signIn(TOKEN);

            controlJobs();
            browser.resize(1100, 600);
            handleDeadLetters();
            retryNow();
            releaseLock();
            changeSetting();
            findBacklog();
            purgeCounters();
            mistypeSetting();
            assertThat(browser.problems()).allMatch(problem -> problem.matches(".*status of (401|412).*"));
        }
    }

    @Test
    void clickCountsIfItsRowChangesWhileTheButtonIsDown() throws Exception {
        try (Browser started = new Browser();
                ServedCluster cluster = new ServedCluster(1);
                NodePage page = new NodePage(
                        cluster.nodes().node(1), cluster.nodes().get(1).zab());
                HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0))) {
            var settings = cluster.nodes().get(1).zab().config().as(TextCodecs.strings());
            settings.put("a", "first").join();
            server.serve(page.routes().or(cluster.recipes(1)));
            started.open(URI.create("http://127.0.0.1:" + server.address().getPort() + "/#settings?"));
            started.awaitText("#console-list tr", "first");

            started.clickSlowly("#console-list tbody button", () -> {
                settings.put("a", "second").join();
                settings.put("b", "other").join();
                started.awaitText("#console-range", "2 of 2");
            });

            started.awaitText("dialog[open]", "Cancel");
            started.awaitText("#console-list tr", "second");
        }
    }

    @Test
    void operatorFinishesAnUpgrade(@TempDir Path directory) throws Exception {
        Properties settings = new Properties();
        settings.putAll(Map.of("zab.standalone", true, "zab.data-dir", directory, "zab.hold-upgrades", true));
        Zab.start(settings).close();
        settings.put("zab.payload-max", "2MB");
        try (Browser started = new Browser();
                Zab upgraded = Zab.start(settings);
                NodePage page = new NodePage(upgraded.node(), upgraded.coordination());
                HttpServer server = HttpServer.at(new InetSocketAddress("127.0.0.1", 0))) {
            browser = started;
            server.serve(page.routes().or(new UpgradeRoute(upgraded.node())));
            browser.open(URI.create("http://127.0.0.1:" + server.address().getPort() + "/"));
            browser.awaitText("#upgrade", "payload limit", "held back");
            browser.screenshot("console-upgrade");
            browser.click("#finish-upgrade");
            confirm();
            browser.await("#upgrade-steps li", List::isEmpty);
            assertThat(upgraded.node().payloadBytesMax()).isEqualTo(2 << 20);
        }
    }

    private void signIn(String token) {
        browser.signIn(token);
        browser.await("#sign-in", List::isEmpty);
    }

    private void press(int row, String action) {
        browser.click("#console tr:nth-child(" + row + ") [data-operation=" + action + "]");
    }

    private void confirm() {
        browser.click("dialog .confirm");
        browser.await("dialog", List::isEmpty);
    }

    private void controlJobs() throws Exception {
        Schedule schedule = Schedule.every(Duration.ofDays(30));
        zab.job("billing/invoices", schedule).run(_ -> {
            throw new IOException("The mail server is <b>down</b>");
        });
        zab.job("shop/cleanup", schedule).run(_ -> {});
        zab.job("shop/reindex", schedule).run(_ -> new CountDownLatch(1).await());
        browser.click("a[href='#jobs?']");
        browser.await("[data-operation=trigger]", all -> all.size() == 3);
        press(1, "trigger");
        browser.awaitText("#console tr", "failed", "The mail server is <b>down</b>");
        press(1, "pause");
        press(2, "trigger");
        press(3, "trigger");
        browser.awaitText("#console", "paused", "succeeded", "running", "every 30 days");
        browser.checkLayout("console-jobs");
        press(3, "end");
        confirm();
        browser.awaitText("#console tr", "reindex", "interrupted");
    }

    private void handleDeadLetters() throws Exception {
        String name = "shop/orders ?#%+&é";
        ConsoleData.bury(
                zab, name, Codec.strings(), List.of(MARKUP, "\0\1binary", "x".repeat(200_000) + "END"), MARKUP);
        var queue =
                ConsoleData.bury(zab, name, Codec.strings(), Collections.nCopies(9_997, "{\"order\":7}"), "Timeout");
        browser.click("a[href='#queues?']");
        browser.click("a[href^='#dead']");
        browser.awaitText("#console", name, "50 of 10,000", MARKUP, "\\x01binary");
        assertThat(browser.texts("#console img")).isEmpty();
        browser.checkLayout("console-dead-letters");
        press(3, "view");
        browser.awaitText("dialog pre", "xEND");
        browser.click("dialog .cancel");
        browser.click("#next");
        browser.awaitText("#console-range", "Page 2");
        browser.click("#filter");
        browser.press("IMG src");
        browser.awaitText("#console-range", "3 of 3");
        press(1, "discard");
        browser.click("dialog .cancel");
        press(2, "discard");
        confirm();
        browser.awaitText("#console-result", "Done: discard message", "of " + name);
        browser.awaitText("#console-range", "2 of 2");
        assertThat(queue.stats().get())
                .extracting(QueueStats::ready, QueueStats::dead)
                .containsExactly(0, 9_999);
        browser.click("#console-tools [data-operation=discard-all]");
        browser.awaitText("dialog", "Discard 2 dead letters", "IMG src");
        confirm();
        browser.awaitText("#console-result", "deleted 2");
        browser.click("a[href='#queues?']");
        browser.click("a[href^='#dead']");
        browser.awaitText("#console-range", "50 of 9,997");
        browser.click("#console-tools [data-operation=redrive-all]");
        browser.awaitText("dialog", "Redrive 9,997 dead letters");
        browser.screenshot("console-redrive-all");
        confirm();
        browser.awaitText("#console-result", "redrove 9,997");
    }

    private void retryNow() throws Exception {
        var hooks = zab.queue(
                "shop:webhooks", Codec.strings(), QueueOptions.defaults().maxMessages(1));
        ConsumerOptions patient = ConsumerOptions.defaults().backoff(Duration.ofHours(1), Duration.ofHours(1));
        hooks.consume(1, patient, _ -> {
            throw new IOException("partner answered 503 " + MARKUP);
        });
        hooks.offer("order 1042 shipped").get();
        browser.click("a[href='#queues?']");
        browser.awaitText("#console tr", "shop:webhooks", "full", "Retries");
        browser.checkLayout("console-queue-full");
        browser.click("a[href='#consumers?shop%3Awebhooks']");
        browser.awaitText("#console tr", LocalProcess.host(), "connected");
        browser.checkLayout("console-consumers");
        browser.click("a[href='#queues?']");
        browser.click("a[href^='#retries']");
        browser.awaitText("#console tr", "1 attempt", "retry in", "partner answered 503 " + MARKUP);
        browser.checkLayout("console-retries");
        press(1, "retry");
        browser.awaitText("#console tr", "2 attempts", "retry in");
    }

    private void releaseLock() throws Exception {
        Hold old = zab.lock("..").acquireBlocking();
        browser.click("a[href='#holds?']");
        browser.awaitText("#console tr", "node 1", "ago");
        press(1, "release");
        old.close();
        Hold newer = zab.lock("..").acquireBlocking();
        browser.awaitText("#console tr", "token " + newer.token());
        browser.click("dialog .confirm");
        browser.awaitText("dialog", "already ended");
        browser.checkLayout("console-locks");
        assertThat(newer.isValid()).isTrue();
        browser.click("dialog .cancel");
        press(1, "release");
        confirm();
        assertThat(newer.isValid()).isFalse();
    }

    private void changeSetting() throws Exception {
        zab.config().put("shop/mode", "first".getBytes(UTF_8)).get();
        browser.click("a[href='#settings?']");
        press(1, "set");
        browser.click("textarea");
        browser.press(" typed");
        zab.config().put("shop/mode", "second".getBytes(UTF_8)).get();
        browser.awaitText("#console code", "second");
        browser.click("dialog .confirm");
        browser.awaitText("dialog", "Not done: change setting shop/mode", "has changed");
        assertThat(browser.run("return document.querySelector('textarea').value"))
                .isEqualTo("first typed");
        browser.checkLayout("console-settings");
        browser.click("dialog .cancel");
        press(1, "set");
        browser.click("textarea");
        browser.press(" typed");
        confirm();
        browser.awaitText("#console code", "second typed");
        browser.click("a[href^='#history']");
        press(3, "rollback");
        browser.awaitText("dialog pre", "first");
        confirm();
        browser.awaitText("#console tr", "current", "first");
        browser.checkLayout("console-history");
    }

    private void findBacklog() throws Exception {
        var mails =
                zab.queue("shop:mails", Codec.strings(), QueueOptions.defaults().maxAttempts(1));
        mails.consume(1, delivery -> Objects.requireNonNull(System.getProperty(delivery.value())));
        mails.offer("welcome ada").get();
        zab.lock(MARKUP).acquireBlocking();
        browser.click("a[href='#instances?']");
        browser.awaitText("#console tr", LocalProcess.host(), LocalProcess.VERSION, "connected", "lock " + MARKUP);
        browser.checkLayout("console-instances");
        browser.click("a[href='#queues?']");
        browser.awaitText("#console tr", "orders", "ago");
        browser.checkLayout("console-queues");
        browser.click("a[href='#dead?shop%3Amails']");
        browser.awaitText("#console tr", "NullPointerException", "ConsolePageTest.java", "ago");
        browser.checkLayout("console-frames");
        browser.click("a[href='#queues?']");
        browser.click("a[href^='#messages']");
        browser.awaitText("#console tr", "ready", "order", "ago");
        browser.checkLayout("console-messages");
    }

    private void purgeCounters() throws Exception {
        IntStream.range(0, 300)
                .mapToObj(i -> zab.counter("shop:visits/" + i).addAndGet(1))
                .toList()
                .forEach(CompletableFuture::join);
        browser.click("a[href='#usage?']");
        browser.awaitText("#console tr", "shop:visits/*", "counters", "300");
        browser.awaitText(".gauge", "MiB of 256.0 MiB", "The limit is the budget");
        browser.checkLayout("console-memory");
        browser.click("#console-tools button");
        browser.click("dialog input");
        browser.press("shop:visits/2");
        browser.click("dialog .confirm");
        browser.awaitText("dialog", "deletes 111", "shop:visits/200");
        browser.checkLayout("console-purge");
        confirm();
        press(1, "purge");
        browser.awaitText("dialog", "deletes 9,997");
        confirm();
        browser.awaitText("#console-result", "deleted 9,997");
        assertThat(zab.counter("shop:visits/2").get().get()).isZero();
        assertThat(zab.counter("shop:visits/1").get().get()).isOne();
        browser.click("a[href='#namespaces?']");
        browser.awaitText("#console", "No namespace", "shop");
        browser.run(
                "fetch('console/quota?name=shop', {method: 'POST', body: '64KB', headers: arguments[0]})",
                Map.of("Authorization", "Bearer " + TOKEN));
        browser.awaitText(".gauge", "Quota of shop", "KiB of 64.0 KiB");
        browser.checkLayout("console-quotas");
    }

    private void mistypeSetting() throws Exception {
        zab.config().put("limit", "1".getBytes(UTF_8)).get();
        zab.config().setting("limit", TextCodecs.integers(), 0).onChange(_ -> {});
        browser.click("a[href='#settings?']");
        press(1, "set");
        browser.click("textarea");
        browser.press(",000");
        confirm();
        browser.awaitText("#console-result", "was a whole number");
        browser.awaitText("#console tr", "1,000", "rejected", LocalProcess.host());
        browser.checkLayout("console-rejected");
        browser.resize(1100, 800);
        browser.click("a[href='#cluster']");
        browser.awaitText("#latency-hint", "fsync");
        assertThat(browser.texts("main").get(0)).contains("Work items").doesNotContain("shop/orders", "shop/cleanup");
        browser.checkLayout("console-latency");
    }
}
