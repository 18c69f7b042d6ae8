package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.http.internal.recipes.AuditLog;
import io.zab.http.internal.recipes.ConsoleData;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** Uses the console with double clicks, with a keyboard, with odd settings and with a wrong clock. */
@Tag("long")
class ConsoleInputTest {
    private static final Duration APART = Duration.ofMillis(400);
    private static final Schedule MONTHLY = Schedule.every(Duration.ofDays(30));

    private static Browser browser;
    private PagedCluster cluster;

    @BeforeAll
    static void startBrowser() {
        browser = new Browser();
        browser.resize(1100, 500);
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void start() throws Exception {
        cluster = new PagedCluster(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static Runnable until(String selector, String text) {
        return () -> browser.awaitText(selector, text);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void doubleClickActsOnce(boolean counted) throws Exception {
        cluster.zab.job("report", MONTHLY).run(_ -> {});
        ConsoleData.bury(cluster.zab, "mails", Codec.strings(), List.of("a", "b", "c"), "Timeout");
        try (AuditLog audit = new AuditLog()) {
            browser.open(cluster.url("#jobs?"));
            browser.doubleClick("[data-operation=trigger]", APART, counted, until("#console-list", "succeeded"));
            browser.doubleClick("[data-operation=pause]", APART, counted, until("#console-list", "Resume"));
            browser.open(cluster.url("#dead?mails"));
            browser.doubleClick("[data-operation=redrive]", APART, counted, until("#console-range", "2 of 2"));

            // A deliberate click follows, so any action of the second clicks has been sent before it.
            browser.click("[data-operation=discard]");
            browser.click("dialog .confirm");
            browser.awaitText("#console-result", "Done: discard message");
            assertThat(audit.actions())
                    .extracting(action -> action.substring(0, action.indexOf(' ')))
                    .containsExactly("trigger", "pause", "redrive", "discard");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void doubleClickOnChangeLeavesTheFocusInTheField(boolean counted) throws Exception {
        cluster.zab.config().as(Codec.strings()).put("limit", "low").get();
        browser.open(cluster.url("#settings?"));

        browser.doubleClick("tr [data-operation=set]", APART, counted, until("dialog", "Change limit"));

        browser.press(Keys.END + "er");
        browser.click("dialog .confirm");
        browser.awaitText("#console-result", "Done: change setting limit.");
        assertThat(cluster.zab.config().get("limit").get().orElseThrow().value(Codec.strings()))
                .isEqualTo("lower");
    }

    @Test
    void repeatedFailureLeavesTheNameInTheEarlierResult() throws Exception {
        cluster.zab.job("report", MONTHLY).pause().get();
        browser.open(cluster.url("#jobs?"));
        browser.awaitText("#console-range", "1 of 1");
        cluster.down = true;
        // The page removes a failure after some seconds of this clock.
        browser.run("performance.now = () => 0");

        browser.click("[data-operation=resume]");
        browser.awaitText("#console-result", "Outcome unknown");
        browser.click("[data-operation=resume]");

        assertThat(browser.await("#console-result p", lines -> lines.size() == 2))
                .allMatch(line -> line.contains("resume job report"));
    }

    @Test
    void heldEnterActsOnceAndTheFocusMovesToTheNextRow() throws Exception {
        var queue = ConsoleData.bury(cluster.zab, "mails", Codec.strings(), List.of("a", "b", "c"), "Timeout");
        browser.open(cluster.url("#dead?mails"));
        browser.awaitText("#console-range", "3 of 3");
        browser.run("document.querySelector('[data-operation=redrive]').focus()");

        browser.holdEnter(until("#console-range", "2 of 2"));

        assertThat(browser.texts("tbody tr:first-child:focus")).hasSize(1);
        assertThat(browser.texts("[aria-busy=true]")).isEmpty();
        assertThat(queue.stats().get().dead()).isEqualTo(2);
    }

    @Test
    void spaceScrollsANewViewAndRedrivesNothing() throws Exception {
        var queue = ConsoleData.bury(cluster.zab, "mails", Codec.strings(), Collections.nCopies(20, "a"), "Timeout");
        browser.open(cluster.url("#queues?"));
        browser.click("a[href^='#dead']");
        browser.awaitText("#console-range", "20 of 20");
        assertThat(browser.texts("h2:focus")).containsExactly("Dead letters of mails");

        assertSpaceScrolls();
        assertThat(queue.stats().get().dead()).isEqualTo(20);

        browser.run("document.querySelector('[data-operation=discard]').focus(); history.back()");
        browser.awaitText("#console-range", "1 of 1");
        assertThat(browser.texts("h2:focus")).containsExactly("Queues");
    }

    @Test
    void spaceAfterARedriveLeavesTheNextMessageAlone() throws Exception {
        var queue = ConsoleData.bury(cluster.zab, "mails", Codec.strings(), Collections.nCopies(20, "a"), "Timeout");
        browser.open(cluster.url("#dead?mails"));
        browser.click("[data-operation=redrive]");
        browser.awaitText("#console-range", "19 of 19");
        assertThat(browser.texts("button:focus")).isEmpty();

        assertSpaceScrolls();
        assertThat(queue.stats().get().dead()).isEqualTo(19);
    }

    private static void assertSpaceScrolls() {
        browser.run("scrollTo(0, 0)");
        browser.press(Keys.SPACE);
        browser.await("body", _ -> browser.run("return scrollY > 0").equals(true));
    }

    @Test
    void focusLeavesTheButtonsWhenARunHasEnded() {
        cluster.zab.job("report", MONTHLY).run(_ -> new CountDownLatch(1).await());
        browser.open(cluster.url("#jobs?"));
        browser.click("[data-operation=trigger]");
        browser.click("[data-operation=end]");
        browser.click("dialog .confirm");
        browser.await("[data-operation=end], dialog", List::isEmpty);

        assertThat(browser.awaitText("#console :focus")).startsWith("report");
    }

    @Test
    void focusStaysVisibleAndInPlace() throws Exception {
        for (int i = 10; i < 30; i++) {
            cluster.zab.job("job-" + i, MONTHLY).pause().get();
        }
        browser.open(cluster.url("#jobs?"));
        browser.awaitText("#console-range", "20 of 20");
        browser.click("#filter");
        for (int i = 0; i < 24; i++) {
            browser.press(Keys.TAB);
            assertFocusIsVisible();
        }
        browser.press(Keys.ENTER);
        browser.awaitText("tr:nth-child(12):focus", "Pause");
        assertFocusIsVisible();

        cluster.zab.lock("a").acquireBlocking();
        cluster.zab.lock("b").acquireBlocking();
        browser.open(cluster.url("#holds?"));
        browser.click("[data-operation=release]");
        browser.click("dialog .confirm");
        browser.awaitText("#console-range", "1 of 1");
        browser.awaitText("tr:focus", "Release");

        var queue = cluster.zab.queue("mails", Codec.strings());
        queue.offer("a").get();
        browser.open(cluster.url("#queues?"));
        browser.awaitText("#console-list", "Messages");
        browser.run("document.querySelector('#console-list a').focus()");
        queue.offer("b").get();
        browser.awaitText("#console-list td:nth-child(2)", "2");
        assertThat(browser.focused()).isEqualTo("Messages");
    }

    private static void assertFocusIsVisible() {
        assertThat(browser.run("""
                const box = document.activeElement.getBoundingClientRect();
                return document.activeElement.contains(document.elementFromPoint(box.x + box.width / 2, box.bottom - 1))""")).isEqualTo(true);
    }

    @Test
    void settingShowsItsBlanksCanBeDeletedAndStaysEditableWhenEmpty() throws Exception {
        var settings = cluster.zab.config().as(Codec.strings());
        settings.put("limit", "").get();
        browser.open(cluster.url("#settings?"));
        browser.click("#console-tools button");
        browser.click("dialog input");
        browser.press("limit ");
        browser.click("dialog .confirm");
        browser.await("#console-list b", List.of("limit", "limit␣")::equals);
        browser.screenshot("console-odd-settings");

        browser.click("tr:nth-child(2) [data-operation=delete]");
        browser.click("dialog .confirm");
        browser.awaitText("#console-result", "Done: delete setting limit␣.");
        assertThat(cluster.zab.config().get("limit ").get()).isEmpty();

        browser.awaitText("#console-range", "1 of 1");
        browser.click("tr [data-operation=set]");
        browser.click("textarea");
        browser.press("high");
        browser.click("dialog .confirm");
        browser.awaitText("#console-result", "Done: change setting limit.");
        assertThat(cluster.zab.config().get("limit").get().orElseThrow().value(Codec.strings()))
                .isEqualTo("high");
    }

    @Test
    void releasedLockOfAnHttpClientLingersUntilItIsFreed() throws Exception {
        cluster.served.nodes().await(() -> cluster.zab.mount().activeVersion() >= 9);
        cluster.served.send(1, "POST /locks/deploy?ttl=600000");
        browser.open(cluster.url("#holds?"));
        browser.click("[data-operation=release]");
        browser.awaitText("dialog", "then lingers for about 12 min");

        browser.doubleClick("dialog .confirm", APART, false, until("#console-list", "free within"));

        browser.awaitText("#console-result", "Done: release deploy. The lock lingers for about 12 min");
        browser.screenshot("console-lingering");
        browser.click("[data-operation=release-now]");
        browser.awaitText("dialog", "beside the next holder");
        browser.click("dialog .confirm");
        browser.awaitText("#console-result", "Done: free deploy now.");
        browser.awaitText("#console-range", "0 of 0");
    }

    @Test
    void relativeTimesUseTheNodesClock() throws Exception {
        browser.open(cluster.url("#holds?"));
        browser.run("const real = Date.now; Date.now = () => real() + 10 * 86400000");
        browser.awaitText("#console-range", "0 of 0");
        cluster.zab.lock("a").acquireBlocking();

        browser.await(
                "#console-list time",
                times -> times.size() == 1 && !times.getFirst().contains("day"));
    }

    @Test
    void triggerBehindARunIsShownAsWaiting() {
        cluster.zab.job("report", MONTHLY).run(_ -> new CountDownLatch(1).await());
        browser.open(cluster.url("#jobs?"));
        browser.click("[data-operation=trigger]");
        assertThat(browser.awaitText("#console-list", "running")).doesNotContain("waiting");

        browser.click("[data-operation=trigger]");

        browser.awaitText("#console-list", "a triggered run is waiting");
    }

    @ParameterizedTest
    @CsvSource({"true, 24", "true, 60", "false, 20"})
    void twoPressesAtDifferentPointsOfAButtonActOnce(boolean finger, int pixels) throws Exception {
        var queue = ConsoleData.bury(cluster.zab, "mails", Codec.strings(), List.of("a", "b", "c"), "Timeout");
        browser.open(cluster.url("#dead?mails"));

        browser.pressTwice("[data-operation=redrive]", pixels, APART, finger, until("#console-range", "2 of 2"));

        // A deliberate click follows, so any action of the second press has been sent before it.
        browser.click("[data-operation=discard]");
        browser.click("dialog .confirm");
        browser.awaitText("#console-result", "Done: discard message");
        assertThat(queue.stats().get().ready()).isOne();
    }

    @Test
    void enterAddsASettingOnceItHasAValue() throws Exception {
        browser.open(cluster.url("#settings?"));
        browser.click("#console-tools button");
        browser.awaitText("dialog", "Add a setting");
        browser.press("limit" + Keys.ENTER);
        assertThat(browser.focused()).isEqualTo("Value");
        browser.press("two" + Keys.ENTER + "lines");
        browser.press(Keys.CONTROL, Keys.ENTER);
        browser.awaitText("#console-result", "Done: add setting limit.");
        assertThat(cluster.zab.config().get("limit").get().orElseThrow().value())
                .asString()
                .isEqualTo("two\nlines");

        browser.click("#console-tools button");
        browser.click("textarea");
        browser.press("on");
        browser.press(Keys.SHIFT, Keys.TAB);
        browser.press("mode" + Keys.ENTER);
        browser.awaitText("#console-result", "Done: add setting mode.");
    }

    @Test
    void outcomeDoesNotFollowToAnotherTab() throws Exception {
        cluster.zab.job("report", MONTHLY).pause().get();
        browser.open(cluster.url("#jobs?"));
        browser.click("[data-operation=resume]");
        browser.awaitText("#console-result", "Done: resume job report.");

        browser.click("a[href='#queues?']");

        browser.awaitText("#console-title", "Queues");
        assertThat(browser.texts("#console-result p")).isEmpty();
    }

    @Test
    void deletedSettingIsFoundAndRolledBack() throws Exception {
        var settings = cluster.zab.config().as(Codec.strings());
        settings.put("limit", "high").get();
        settings.put("mode", "on").get();
        browser.open(cluster.url("#settings?"));
        browser.click("[data-operation=delete]");
        browser.click("dialog .confirm");
        browser.awaitText("#console-result a[href='#history?limit']", "History");

        browser.click("#console-tools a");
        browser.await("#console-list b", List.of("limit")::equals);
        browser.screenshot("console-deleted-settings");
        browser.click("#console-list a");
        browser.click("[data-operation=rollback]");
        browser.click("dialog .confirm");

        browser.awaitText("#console-result", "Done: roll back setting limit");
        assertThat(cluster.zab.config().get("limit").get().orElseThrow().value(Codec.strings()))
                .isEqualTo("high");
    }

    @Test
    void workItemBeyondTheOverviewIsFound() throws Exception {
        IntStream.range(100, 350)
                .mapToObj(i -> cluster.zab.workGroup("shards").put("shard-" + i, 1))
                .toList()
                .forEach(CompletableFuture::join);
        cluster.zab.workGroup("tenants").put("acme", 7).get();
        browser.open(cluster.url("#cluster"));

        browser.click("#work .more a");
        browser.awaitText("#console-range", "50 of 250");
        browser.click("#next");
        browser.awaitText("#console-list tr", "shard-150");
        browser.click("#filter");
        browser.press("shard-349");
        browser.awaitText("#console-range", "1 of 1");
        browser.awaitText("#console-list tr", "shard-349", "no owner");
        browser.screenshot("console-work-items");

        browser.click("a[href='#cluster']");
        browser.click("#work-search");
        browser.awaitText("#console-range", "50 of 251");
        browser.click("#filter");
        browser.press("acme");
        browser.awaitText("#console-list tr", "acme", "tenants", "7");
    }
}
