package io.zab.http.internal.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Replicated;
import io.zab.embedded.Zab;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Routes;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Reads and corrects a service's record in the tab Data. */
@Tag("long")
class DataPageTest {
    private static final String OWNER = "owner-0123456789abc";
    private static final String READER = "reader-0123456789abc";
    private static final String OPERATOR = "operator-0123456789";
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String TENANTS = "#entries?metering.tenants";

    /** A double cannot hold this number. */
    private static final long ODD = (1L << 53) + 1;

    record Tenant(
            String name,
            long quota,
            BigDecimal price,
            double balance,
            double ratio,
            Optional<String> phone,
            Map<String, Integer> limits) {
        Tenant {
            if (quota < 0) {
                throw new IllegalArgumentException("a quota is not negative");
            }
        }
    }

    record Use(String tenant, Instant at) {}

    record Metering(Map<String, Tenant> tenants, NavigableMap<Use, Long> ledger, Set<Long> blocked) {}

    private static Browser browser;

    private final int port = FreePorts.ports(1).getFirst();
    private final Replicated<Metering> metering = Replicated.of(1, "metering", Metering.class);
    private Zab zab;

    @TempDir
    Path directory;

    @BeforeAll
    static void startBrowser() {
        browser = new Browser();
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void start() throws Exception {
        Properties settings = new Properties();
        settings.put("zab.standalone", true);
        settings.put("zab.data-dir", directory.resolve("data"));
        settings.put("zab.http.address", port);
        settings.put("zab.http.tokens", grantOwner("read,record=metering:read,record=metering:write"));
        zab = Zab.start(settings, node -> node.mount(metering.mount()));
        put("t1", tenant("Acme", ODD));
        browser.resize(1100, 760);
    }

    @AfterEach
    void stop() {
        browser.open(URI.create("about:blank"));
        zab.close();
    }

    private Path grantOwner(String rights) throws IOException {
        return Files.write(
                directory.resolve("tokens"),
                List.of(OWNER + " " + rights, READER + " record=metering:read", OPERATOR + " read,write,admin"));
    }

    /** JavaScript would round the quota, drop the balance's sign, and put the limits in another order. */
    private static Tenant tenant(String name, long quota) {
        Map<String, Integer> limits = new LinkedHashMap<>();
        limits.put("443", 1);
        limits.put("80", 2);
        return new Tenant(name, quota, new BigDecimal("10.50"), -0.0, Double.NaN, Optional.empty(), limits);
    }

    private void put(String key, Tenant tenant) {
        metering.execute(all -> all.tenants().put(key, tenant)).join();
    }

    private Metering stored() {
        return metering.read().join();
    }

    private void visit(Browser visitor, String tab, String token) {
        visitor.open(URI.create("http://127.0.0.1:" + port + "/" + tab));
        visitor.signIn(token);
    }

    private static void press(Browser visitor, String label) {
        visitor.click("#console tr:first-child "
                + switch (label) {
                    case "View" -> "[data-operation=view]";
                    case "Change" -> "[data-operation=write]:not(.danger)";
                    default -> ".danger";
                });
        visitor.awaitText("dialog");
    }

    /** Selects a part of the text area, and types over it. */
    private static void replace(Browser visitor, String old, String typed) {
        assertThat(visitor.run("""
                const area = document.querySelector('textarea');
                const start = area.value.indexOf(arguments[0]);
                area.focus();
                area.setSelectionRange(start, start + arguments[0].length);
                return start >= 0""", old)).as(old).isEqualTo(true);
        visitor.press(typed);
    }

    private static void review(Browser visitor) {
        visitor.click("dialog .confirm");
        visitor.awaitText("dialog + dialog", "Save");
    }

    /** Returns once only the editor is open, or no dialog. */
    private static void save(Browser visitor) {
        visitor.click("dialog + dialog .confirm");
        visitor.await("dialog + dialog", List::isEmpty);
    }

    private static void search(String text) {
        browser.click("#filter");
        browser.press(Keys.CONTROL, "a");
        browser.press(text);
    }

    private static String editorText(Browser visitor) {
        return visitor.run("return document.querySelector('textarea').value").toString();
    }

    @Test
    void operatorFindsEntriesByKeyPrefixAndPage() throws Exception {
        metering.execute(all -> {
                    for (int i = 100; i < 220; i++) {
                        all.tenants().put("t" + i, tenant("Tenant " + i, i));
                        all.ledger().put(new Use("t" + i / 100, Instant.ofEpochSecond(60L * i)), (long) i);
                    }
                    all.blocked().addAll(List.of(ODD - 1, ODD));
                })
                .get();
        visit(browser, "", OWNER);
        browser.click("a[href='#data?']");
        browser.awaitText("#console tr", "metering.tenants", "key String", "long quota", "121", "KiB");
        browser.awaitText(".record", "metering", "version 1", "2 in all");
        browser.checkLayout("data-records");

        browser.click("a[href='" + TENANTS + "']");
        browser.awaitText("#console-range", "Page 1 · 50 of 121");
        browser.checkLayout("data-entries");
        browser.click("#next[aria-disabled=false]");
        browser.awaitText("#console tr:first-child", "t149");
        browser.click("#next[aria-disabled=false]");
        browser.awaitText("#console-range", "Page 3 · 21 of 121");
        browser.click("#previous[aria-disabled=false]");
        browser.awaitText("#console tr:first-child", "t149");
        search("t21");
        browser.awaitText("#console-range", "Page 1 · 10 entries");
        search("u");
        browser.awaitText("#console-empty", "Nothing matches.");

        browser.run("location.hash = '#entries?metering.ledger'");
        browser.awaitText("#console-range", "50 of 120");
        search("t2");
        browser.awaitText("#console-range", "Page 1 · 20 entries");
        browser.checkLayout("data-ledger");
        search("{\"tenant\":\"t1\",\"at\":\"1970-01-01T02:00:00Z\"}");
        browser.await("#console-list code", List.of("120")::equals);
        search("{\"tennant\":\"t1\"}");
        browser.awaitText("#console-empty", "tennant");

        browser.run("location.hash = '#entries?metering.blocked'");
        browser.awaitText("#console-range", "2 of 2");
        search(Long.toString(ODD));
        browser.await("#console-list b", List.of(Long.toString(ODD))::equals);
        press(browser, "Delete");
        browser.click("dialog .confirm");
        browser.awaitText("#console-empty", "Nothing matches.");
        assertThat(stored().blocked()).containsExactly(ODD - 1);

        browser.click("a[href='#usage?']");
        browser.awaitText(".gauge", "The records use", "KiB of");
    }

    @Test
    void editChangesOnlyWhatWasTyped() throws Exception {
        visit(browser, TENANTS, OWNER);
        press(browser, "View");
        browser.awaitText("dialog pre", "\"quota\": " + ODD + ",", "\"price\": \"10.50\",", "\"balance\": -0.0,");
        browser.checkLayout("data-view");
        browser.click("dialog .cancel");

        press(browser, "Change");
        replace(browser, "Acme", "Zenith");
        browser.checkLayout("data-edit");
        review(browser);
        assertThat(browser.texts("del, ins")).containsExactly("- \"name\": \"Acme\",", "+ \"name\": \"Zenith\",");
        browser.checkLayout("data-review");
        save(browser);

        browser.awaitText("#console-result", "Done: change t1 in metering.tenants.");
        browser.await("dialog", List::isEmpty);
        // A record's equals compares a decimal's scale and a double's bits.
        assertThat(stored().tenants().get("t1")).isEqualTo(tenant("Zenith", ODD));
        assertThat(stored().tenants().get("t1").limits().keySet()).containsExactly("443", "80");
    }

    @Test
    void secondOfTwoOperatorsSeesTheNewerValueAndKeepsTheText() throws Exception {
        visit(browser, TENANTS, OWNER);
        press(browser, "Change");
        replace(browser, "Acme", "Zenith");
        String typed = editorText(browser);
        try (Browser other = new Browser()) {
            visit(other, TENANTS, OWNER);
            press(other, "Change");
            replace(other, Long.toString(ODD), "7");
            review(other);
            save(other);
            other.awaitText("#console-result", "Done");
        }

        review(browser);
        save(browser);

        browser.awaitText("dialog .problem", "Not done: change t1", "It has changed since you saw it.");
        assertThat(browser.texts(".newer ins")).containsExactly("+ \"quota\": 7,");
        assertThat(editorText(browser)).isEqualTo(typed);
        assertThat(stored().tenants().get("t1")).isEqualTo(tenant("Acme", 7));
        browser.checkLayout("data-conflict");

        review(browser);
        assertThat(browser.texts("dialog + dialog del").getFirst()).contains("\"quota\": 7,");
        browser.click("dialog + dialog .cancel");
        browser.await("dialog + dialog, [aria-busy=true]", List::isEmpty);
        replace(browser, Long.toString(ODD), "7");
        review(browser);
        save(browser);
        browser.await("dialog", List::isEmpty);
        assertThat(stored().tenants().get("t1")).isEqualTo(tenant("Zenith", 7));
    }

    @Test
    void editDoesNotSilentlyBringBackADeletedEntry() throws Exception {
        visit(browser, TENANTS, OWNER);
        press(browser, "Change");
        replace(browser, "Acme", "Zenith");
        metering.execute(all -> all.tenants().remove("t1")).get();

        review(browser);
        save(browser);

        browser.awaitText(".newer", "has been deleted");
        assertThat(stored().tenants()).isEmpty();
        review(browser);
        browser.awaitText("dialog + dialog h2", "Add t1");
        save(browser);
        browser.await("dialog", List::isEmpty);
        assertThat(stored().tenants().get("t1")).isEqualTo(tenant("Zenith", ODD));
    }

    @Test
    void deletionOfAChangedEntryShowsTheNewerValueAndAsksAgain() throws Exception {
        visit(browser, TENANTS, OWNER);
        press(browser, "Delete");
        browser.awaitText("dialog del", "Acme");
        put("t1", tenant("Zenith", 1));

        browser.click("dialog .confirm");

        browser.awaitText("dialog", "Not done: delete t1", "Zenith");
        assertThat(stored().tenants()).containsOnlyKeys("t1");
        browser.checkLayout("data-delete");
        browser.click("dialog .confirm");
        browser.awaitText("#console-empty", "There are none.");
        assertThat(stored().tenants()).isEmpty();
    }

    @Test
    void badValueIsExplainedInTheEditorAndChangesNothing() {
        visit(browser, TENANTS, OWNER);
        press(browser, "Change");
        browser.click("dialog .confirm");
        browser.awaitText("dialog .problem", "has this value already");

        replace(browser, Long.toString(ODD), "1 000");
        browser.click("dialog .confirm");
        browser.awaitText("dialog .problem", "The value is not JSON.", "line 3");

        replace(browser, "1 000", "1.5");
        review(browser);
        save(browser);
        browser.awaitText("dialog .problem", "Not done", "value.quota");

        replace(browser, "1.5", "-1");
        review(browser);
        save(browser);
        browser.awaitText("dialog .problem", "Not done", "a quota is not negative");

        replace(browser, editorText(browser), "null");
        browser.click("dialog .confirm");
        browser.awaitText("dialog .problem", "use Delete");
        assertThat(stored().tenants().get("t1")).isEqualTo(tenant("Acme", ODD));
    }

    @Test
    void addedEntryNeverReplacesOneUnseen() throws Exception {
        visit(browser, TENANTS, OWNER);
        browser.click("#console-tools button");
        browser.click("dialog input");
        browser.press("t1");
        replace(browser, "\"name\": \"\"", "\"name\": \"New\"");
        browser.checkLayout("data-add");
        review(browser);
        save(browser);
        browser.awaitText("dialog", "It exists already.", "Acme");

        browser.click("dialog input");
        browser.press(Keys.END + "0");
        review(browser);
        save(browser);

        browser.awaitText("#console-result", "Done: add t10 in metering.tenants.");
        assertThat(stored().tenants().values()).extracting(Tenant::name).containsExactly("Acme", "New");

        browser.run("location.hash = '#entries?metering.blocked'");
        browser.awaitText("#console-range", "0 of 0");
        browser.click("#console-tools button");
        browser.click("dialog input");
        browser.press(Keys.CONTROL, "a");
        browser.press(Long.toString(Long.MAX_VALUE) + Keys.ENTER);
        save(browser);
        browser.awaitText("#console-list b", Long.toString(Long.MAX_VALUE));
        assertThat(stored().blocked()).containsExactly(Long.MAX_VALUE);
    }

    @Test
    void keysAndValuesStayText() throws Exception {
        String key = " " + MARKUP + "\"},&after=z#%\\";
        put(key, tenant(MARKUP + "\"},\n", 1));
        visit(browser, TENANTS, OWNER);
        browser.awaitText("#console-range", "2 of 2");
        search(key);
        browser.awaitText("#console-range", "1 entry");
        browser.awaitText("#console-list b", "␣" + key.strip());
        press(browser, "Change");
        replace(browser, "\"quota\": 1", "\"quota\": 2");
        put(key, tenant(MARKUP, 3));
        review(browser);
        save(browser);
        browser.awaitText(".newer ins", MARKUP);
        review(browser);

        assertThat(browser.texts("#console img, dialog img")).isEmpty();
        save(browser);
        browser.awaitText("#console-result", "Done", MARKUP);
        assertThat(stored().tenants().get(key)).isEqualTo(tenant(MARKUP + "\"},\n", 2));
    }

    @Test
    void keyboardAloneCorrectsAnEntry() {
        visit(browser, "#data?", OWNER);
        browser.awaitText("#console-range", "3 of 3");
        browser.press(Keys.TAB + "tenants");
        browser.awaitText("#console-range", "1 of 1");
        // The row is rebuilt once, when its first rate is known.
        browser.awaitText("#console-list", "0/s");
        tabTo("Entries");
        browser.press(Keys.ENTER);
        browser.awaitText("#console-list b", "t1");
        tabTo("Change");
        browser.press(Keys.ENTER);
        browser.awaitText("textarea:focus");
        replace(browser, "Acme", "Zenith");
        browser.press(Keys.CONTROL, Keys.ENTER);
        browser.awaitText("dialog + dialog", "Zenith");

        browser.press(Keys.ESCAPE);
        browser.await("dialog + dialog, dialog [aria-busy=true]", List::isEmpty);
        assertThat(browser.texts("textarea:focus")).hasSize(1);
        browser.press(Keys.CONTROL, Keys.ENTER);
        browser.awaitText("dialog + dialog", "Zenith");
        tabTo("Save");
        browser.press(Keys.ENTER);

        browser.awaitText("#console-list code", "Zenith");
        browser.awaitText("#console-list button:focus", "Change");
        assertThat(stored().tenants().get("t1")).isEqualTo(tenant("Zenith", ODD));
    }

    private static void tabTo(String name) {
        for (int i = 0; i < 6 && !browser.focused().equals(name); i++) {
            browser.press(Keys.TAB);
        }
        assertThat(browser.focused()).isEqualTo(name);
    }

    @Test
    void phoneCorrectsALargeEntryAndShowsTheChangeWithoutScrolling() throws Exception {
        Tenant large = tenant("x".repeat(300), 1);
        for (int i = 0; i < 2_000; i++) {
            large.limits().put("limit-" + i, i);
        }
        put("t1", large);
        browser.resize(360, 640);
        visit(browser, TENANTS, OWNER);
        press(browser, "Change");
        replace(browser, "\"limit-1000\": 1000", "\"limit-1000\": 5");
        review(browser);

        browser.screenshot("data-phone-review");
        browser.awaitText("dialog + dialog pre", "unchanged lines");
        assertThat(browser.run("""
                return ['ins', 'dialog + dialog .confirm'].map(selector => document.querySelector(selector)).every(shown => {
                  const box = shown.getBoundingClientRect();
                  return shown.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
                }) && document.documentElement.scrollWidth <= innerWidth""")).isEqualTo(true);
        save(browser);
        browser.await("dialog", List::isEmpty);
        assertThat(stored().tenants().get("t1").limits()).hasSize(2_002).containsEntry("limit-1000", 5);
    }

    @Test
    void tokenWithoutARecordsRightSeesOnlyNamesAndSizes() throws Exception {
        visit(browser, "#data?", OPERATOR);

        browser.awaitText("#console tr", "metering.tenants", "bytes");
        browser.awaitText("#console-denied", "Only names and sizes", "record=metering:read", "Use another token");
        assertThat(browser.texts("#console-list a")).isEmpty();
        browser.checkLayout("data-denied");
        browser.run("location.hash = arguments[0]", TENANTS);
        browser.awaitText("#console-denied", "This list is not shown.", "record=metering:read");
        assertThat(browser.texts("body").getFirst()).doesNotContain("Acme");
    }

    @Test
    void tokenWithOnlyARecordsRightSignsInToItsData() throws Exception {
        visit(browser, "", READER);

        browser.click("a[href='" + TENANTS + "']");
        browser.awaitText("#console-list", "Acme");
        assertThat(browser.texts("#tabs a:not([hidden])")).containsExactly("Data");
        browser.awaitText("#console-denied", "Some actions are disabled.", "record=metering:write");
        assertThat(browser.texts("[data-operation][aria-disabled=true]"))
                .containsExactly("Add an entry", "Change", "Delete");
        browser.checkLayout("data-reader");
        browser.click("#sign-out");
        browser.awaitText("#sign-in");
    }

    @Test
    void revokedRightClosesAnOpenEntry() throws Exception {
        visit(browser, TENANTS, OWNER);
        press(browser, "View");

        grantOwner("read");

        browser.awaitText("#console-denied", "record=metering:read");
        browser.await("dialog", List::isEmpty);
        assertThat(browser.run("return document.body.textContent").toString()).doesNotContain("Acme");
    }

    @Test
    void hotMapSlowFunctionAndGrowthAreToldApart() throws Exception {
        try (PagedCluster cluster = new PagedCluster(1)) {
            long start = System.nanoTime();
            // A real load cannot promise its rates on a busy machine.
            cluster.first = Routes.get("/records", Need.READ, _ -> {
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                String records = String.join(
                        ",",
                        counts("contended", millis, 2 * millis, millis / 1e5, millis, 4096),
                        counts("growing", millis, millis, millis / 1e5, 0, 100 * millis),
                        counts("heavy", millis, millis, millis / 1e3, 0, 4096));
                String body = "{\"limitBytes\":100000000,\"records\":[" + records + "]}";
                return Response.bytes(200, "application/json", body.getBytes(StandardCharsets.UTF_8));
            });

            browser.open(cluster.url("#data?"));

            browser.awaitText("#console tr", "contended.items", "hot");
            browser.awaitText("#console tr", "growing.items", "+", "MiB/min");
            browser.awaitText(".record", "heavy", "1 ms slow");
            browser.await("#console .badge", List.of("slow", "hot")::equals);
            browser.awaitText("#console-denied", "this node has no tokens");
            browser.checkLayout("data-load");
        }
    }

    private static String counts(String name, long updates, long runs, double seconds, long conflicts, long bytes) {
        return """
                {"name":"%s","version":1,"activeVersion":1,"mayRead":false,"mayWrite":false,"functionRuns":%s,"functionSeconds":%s,
                 "updates":{"applied":%s,"threw":0,"overloaded":0,"not_applied":0,"unknown":0},
                 "maps":[{"name":"items","kind":"map","key":"String","value":"long","entries":9,"conflicts":%s,"bytes":%s}]}""".formatted(name, runs, seconds, updates, conflicts, bytes);
    }
}
