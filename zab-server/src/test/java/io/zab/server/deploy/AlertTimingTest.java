package io.zab.server.deploy;

import static io.zab.server.deploy.Documents.at;
import static io.zab.server.deploy.Documents.list;

import io.zab.http.internal.json.Json;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the rules that judge a series' history in promtool, at each scrape interval. Series are functions of the second. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(OS.WINDOWS)
class AlertTimingTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;
    private static final int HOUR = 3600;
    private static final String FAILURES = "zab_proposals_total{outcome=\"unknown\"}";
    private static final String LOST = "zab_recipes_sessions_lost_total{cause=\"lag\",instance=\"a\"}";
    private static final String FREE = "zab_disk_usable_bytes{instance=\"a\"}";

    private final Map<String, IntFunction<Object>> series = new HashMap<>();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 60})
    void proposalsThatKeepFailingFire(int secondsApart) throws Exception {
        series.put(FAILURES, second -> second / secondsApart);
        assertFires("ZabProposalsFailing", 7);
    }

    @Test
    void failingProposalsFireAlthoughSomeScrapesFail() throws Exception {
        series.put(FAILURES, second -> second / 60 % 4 == 3 ? "stale" : second);
        assertFires("ZabProposalsFailing", 15);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 180})
    void briefOutageRaisesNoAlert(int seconds) throws Exception {
        series.put(FAILURES, second -> Math.min(Math.max(0, second - 310), seconds));
        assertSilent("ZabProposalsFailing", 30);
    }

    @Test
    void electionsOfARollingRestartRaiseNoAlert() throws Exception {
        series.put(FAILURES, second -> Math.min(second / 120, 5) * 50);
        assertSilent("ZabProposalsFailing", 30);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 610})
    void firstLostSessionFires(int lostAt) throws Exception {
        series.put(LOST, second -> second < lostAt ? 0 : 1);
        assertFires("ZabSessionLost", lostAt / 60 + 2);
    }

    @Test
    void sessionLostInAStallThatFailsTheScrapesFires() throws Exception {
        series.put(LOST, second -> second < 300 ? "0" : second < 900 ? "stale" : "1");
        assertFires("ZabSessionLost", 17);
    }

    @Test
    void sessionLostAfterARestartFiresAlthoughTheCountIsLower() throws Exception {
        series.put(LOST, second -> second < 300 ? 3 : second < 600 ? 0 : 1);
        assertFires("ZabSessionLost", 12);
    }

    /** One process keeps its address, and the other is a pod that gets a new one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void rollingRestartRaisesNoAlertForLostSessions(int earlierLosses) throws Exception {
        series.put(LOST, second -> second < 300 ? earlierLosses : second < 390 ? "stale" : 0);
        series.put(LOST.replace("\"a\"", "\"b\""), second -> second < 420 ? earlierLosses : "stale");
        series.put(LOST.replace("\"a\"", "\"c\""), second -> second < 450 ? "_" : 0);
        assertSilent("ZabSessionLost", 45);
    }

    @Test
    void linkThatIsPoorForTwoMinutesInThreeFires() throws Exception {
        series.put("zab_peer_link_poor", second -> second / 60 % 3 == 2 ? 0 : 1);
        assertFires("ZabPoorLink", 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void linkThatIsBrieflyPoorRaisesNoAlert(int from) throws Exception {
        series.put("zab_peer_link_poor", second -> second >= from && second < from + 80 ? 1 : 0);
        assertSilent("ZabPoorLink", 30);
    }

    @Test
    void bufferOfABusyServiceRaisesNoAlert() throws Exception {
        int[] pending = new Random(1).ints(24 * HOUR + 1, 1, 6).toArray();
        series.put("zab_template_pending", second -> pending[second]);
        assertSilent("ZabTemplateBufferStuck", 24 * 60);
    }

    @Test
    void bufferThatStopsShrinkingFires() throws Exception {
        series.put("zab_template_pending", second -> second < 600 ? 700 - second : second / 10 + 40);
        assertFires("ZabTemplateBufferStuck", 22);
    }

    @ParameterizedTest
    @CsvSource({"2, 100", "5, 10", "5, 100", "5, 5000", "20, 1000"})
    void growthAndSawtoothOfALogRaiseNoAlert(long diskGib, long writesPerSecond) throws Exception {
        series.put(FREE, second -> diskGib * GIB - logBytes(writesPerSecond, second));
        assertSilent("ZabDiskFillingUp", 12 * 60);
    }

    /** A new pod has a new address, so its series has no history. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void logOfARestartedPodRaisesNoAlert(int hour) throws Exception {
        IntFunction<Object> free = second -> 5 * GIB - logBytes(100, second);
        series.put(FREE, second -> second < hour * HOUR ? free.apply(second) : "_");
        series.put(FREE.replace("\"a\"", "\"b\""), second -> second < hour * HOUR ? "_" : free.apply(second));
        assertSilent("ZabDiskFillingUp", 12 * 60);
    }

    @ParameterizedTest
    @CsvSource({"200, 10, 1", "5, 10, 3", "5, 30, 8", "5, 72, 50", "1, 20, 1"})
    void diskThatFillsFiresEarly(long diskGib, int hoursToFill, int firesByHour) throws Exception {
        series.put(FREE, second -> diskGib * GIB - diskGib * GIB * second / (hoursToFill * HOUR));
        assertFires("ZabDiskFillingUp", firesByHour * 60);
    }

    @Test
    void diskThatFillsBesideALogFiresEarly() throws Exception {
        series.put(FREE, second -> 5 * GIB - logBytes(100, second) - 5 * GIB * second / (20 * HOUR));
        assertFires("ZabDiskFillingUp", 6 * 60);
    }

    @Test
    void mapThatFillsTheHeapInFiveHoursFires() throws Exception {
        useMapBytes(second -> GIB * second / (5 * HOUR));
        assertFires("ZabRecordMapGrowing", 70);
    }

    @Test
    void mapThatFillsTheHeapInDaysRaisesNoAlert() throws Exception {
        useMapBytes(second -> GIB * second / (48 * HOUR));
        assertSilent("ZabRecordMapGrowing", 180);
    }

    @Test
    void importOfFiveMinutesRaisesNoAlert() throws Exception {
        useMapBytes(second -> Math.clamp(second - HOUR, 0, 300) * 2 * MIB);
        assertSilent("ZabRecordMapGrowing", 180);
    }

    @Test
    void replayAfterARestartRaisesNoAlert() throws Exception {
        useMapBytes(second -> second >= HOUR && second < HOUR + 120 ? 0 : 700 * MIB);
        assertSilent("ZabRecordMapGrowing", 180);
    }

    private void useMapBytes(IntFunction<Object> bytes) {
        series.put("zab_record_bytes{record=\"shop\",map=\"stock\"}", bytes);
        series.put("zab_record_limit_bytes", _ -> GIB);
    }

    @Test
    void conflictsThatRepeatFewRunsRaiseNoAlert() throws Exception {
        series.put("zab_record_conflicts_total{record=\"shop\",map=\"stock\"}", second -> 20L * second);
        series.put("zab_record_updates_total{record=\"shop\",outcome=\"applied\"}", second -> 10_000L * second);
        series.put("zab_record_function_seconds_count{record=\"shop\"}", second -> 10_500L * second);
        assertSilent("ZabRecordMapHot", 40);
    }

    /** Writes of 1 KiB grow a log to 576 MiB. From then on, each snapshot frees 256 MiB. */
    private static long logBytes(long writesPerSecond, int second) {
        long written = writesPerSecond * 1024 * second;
        return written < 320 * MIB ? written : 320 * MIB + (written - 320 * MIB) % (256 * MIB);
    }

    private void assertFires(String alert, int withinMinutes) throws Exception {
        run(alert, withinMinutes, List.of(Map.of("labels", "{}", "value", 1)));
    }

    private void assertSilent(String alert, int minutes) throws Exception {
        run(alert, minutes, List.of());
    }

    private void run(String alert, int minutes, List<Object> expected) throws Exception {
        Installation.require("promtool");
        // The other rules would only slow down the long cases.
        Object rule = list(Documents.load(new File("../docs/operate/alerts.yaml")), "groups").stream()
                .flatMap(group -> list(group, "rules").stream())
                .filter(each -> alert.equals(at(each, "alert")))
                .findFirst()
                .orElseThrow();
        Files.writeString(
                directory.resolve("rules.json"),
                Json.write(Map.of("groups", List.of(Map.of("name", "zab", "rules", List.of(rule))))));

        String hasFired = "group(max_over_time(ALERTS{alertstate=\"firing\"}[" + minutes + "m]))";
        var check = Map.of("expr", hasFired, "eval_time", minutes + "m", "exp_samples", expected);
        List<Object> tests = new ArrayList<>();
        for (int interval : Scrapes.INTERVAL_SECONDS) {
            List<Object> inputs = new ArrayList<>();
            series.forEach((name, valueAt) ->
                    inputs.add(Map.of("series", name, "values", Scrapes.of(interval, minutes, valueAt))));
            tests.add(Map.of(
                    "name",
                    "scrapes every " + interval + " s",
                    "interval",
                    Scrapes.STEP,
                    "input_series",
                    inputs,
                    "promql_expr_test",
                    List.of(check)));
        }
        Files.writeString(
                directory.resolve("tests.json"),
                Json.write(Map.of("rule_files", List.of("rules.json"), "evaluation_interval", "1m", "tests", tests)));
        try (Installation zab = new Installation(directory)) {
            zab.sh(0, "promtool test rules tests.json");
        }
    }
}
