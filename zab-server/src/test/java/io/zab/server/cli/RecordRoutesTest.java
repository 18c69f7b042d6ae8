package io.zab.server.cli;

import static io.zab.server.cli.MeteringService.ACME;
import static io.zab.server.cli.MeteringService.ACME_JSON;
import static io.zab.server.cli.MeteringService.OPERATOR;
import static io.zab.server.cli.MeteringService.OWNER;
import static io.zab.server.cli.MeteringService.READER;
import static io.zab.server.cli.MeteringService.WRITER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Replicated;
import io.zab.Since;
import io.zab.http.internal.http.Keys;
import io.zab.http.internal.recipes.AuditLog;
import io.zab.server.cli.MeteringService.Mail;
import io.zab.server.cli.MeteringService.Use;
import io.zab.server.client.NodeClient.Answer;
import io.zab.testkit.transport.FreePorts;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(300)
class RecordRoutesTest {
    private static final String POST = "POST /records/metering";
    private static final String BLOCK = "{'map':'blocked','key':'t1','value':true}";

    private final List<MeteringService> started = new ArrayList<>();

    @TempDir
    Path directory;

    record Lax(long quota) {}

    record Strict(long quota) {
        Strict {
            if (quota < 0) {
                throw new IllegalArgumentException("negative");
            }
        }
    }

    record Noted(long quota, @Since(2) String note) {}

    record First(Map<String, Lax> quotas) {}

    record Checked(Map<String, Strict> quotas) {}

    record Second(Map<String, Noted> quotas) {}

    @AfterEach
    void stop() {
        started.forEach(MeteringService::close);
    }

    private MeteringService start(String name, Map<String, ?> settings, Replicated<?>... records) throws IOException {
        started.add(
                new MeteringService(directory.resolve(name), settings, records.length == 0 ? null : List.of(records)));
        return started.getLast();
    }

    private MeteringService start() throws IOException {
        return start("1", Map.of());
    }

    /** An observer's id is not among the peers. */
    private static Map<String, Object> member(int id, List<Integer> ports) {
        List<String> peers = IntStream.range(0, ports.size())
                .mapToObj(at -> (at + 1) + "=127.0.0.1:" + ports.get(at))
                .toList();
        Map<String, Object> settings = new HashMap<>(Map.of(
                "zab.peers",
                String.join(",", peers),
                "zab.tls.enabled",
                false,
                "zab.timeouts.follower",
                "10s",
                "zab.timeouts.leader",
                "9s"));
        settings.putAll(id > ports.size() ? Map.of("zab.observer", true) : Map.of("zab.id", id));
        return settings;
    }

    private static Answer expect(int status, Answer answer) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
        return answer;
    }

    @Test
    void onlyTheRecordsOwnRightsReachItsEntries() throws Exception {
        MeteringService service = start(
                "1",
                Map.of(),
                Replicated.of(1, "metering", MeteringService.Metering.class),
                Replicated.of(2, "other", First.class));

        for (String read : List.of("GET /records/metering", "GET /records/metering/tenants")) {
            expect(200, service.send(READER, read, ""));
            expect(401, service.send(null, read, ""));
            expect(403, service.send(WRITER, read, ""));
            assertThat(expect(403, service.send(OPERATOR, read, "")).error()).contains("record=metering:read");
        }
        expect(403, service.send(OPERATOR, POST, "[" + BLOCK + "]"));
        expect(403, service.send(READER, POST, "[" + BLOCK + "]"));
        expect(403, service.send(WRITER, POST, "[{'map':'blocked','key':'t1','expect':null}]"));
        assertThat(expect(200, service.send(WRITER, POST, "[" + BLOCK + "]")).json())
                .containsEntry("deleted", null);
        expect(403, service.send(READER, "GET /records/other/quotas", ""));
        expect(403, service.send(READER, "GET /config/keys", ""));
        expect(403, service.send(WRITER, "PUT /config/keys/a", "1"));
        assertThat(service.send(OPERATOR, "GET /records", "").objects("records"))
                .map(record -> record.get("name") + " " + record.get("mayRead"))
                .containsExactly("metering false", "other false");
        assertThat(service.send(READER, "GET /records", "").objects("records"))
                .map(record -> record.get("name") + " " + record.get("mayRead"))
                .containsExactly("metering true");
    }

    @Test
    void listCountsThisNodesUpdates() throws Exception {
        MeteringService service = start();
        service.metering.execute(all -> all.tenants().put("t1", ACME)).get();

        var list = service.send(OPERATOR, "GET /records", "");

        Map<?, ?> metering = list.objects("records").getFirst();
        assertThat(((Map<?, ?>) metering.get("updates")).get("applied")).isEqualTo(1L);
        assertThat((Long) metering.get("functionRuns")).isPositive();
        assertThat(((Number) metering.get("functionSeconds")).doubleValue()).isPositive();
        assertThat((Long) list.json().get("limitBytes")).isPositive();
        assertThat(list.text()).contains("\"conflicts\":0");
    }

    @Test
    void anonymousAccessShowsNamesAndSizesButNoEntries() throws Exception {
        MeteringService service = start("1", Map.of("zab.http.allow-anonymous", true));
        service.metering.execute(all -> all.tenants().put("t1", ACME)).get();

        assertThat(expect(200, service.send(null, "GET /records", "")).text())
                .contains("\"entries\":1", "Use(String tenant, Instant at)")
                .doesNotContain("t1", "Acme");
        expect(403, service.send(null, "GET /records/metering/tenants?key=t1", ""));
        expect(403, service.send(null, "GET /records/metering", ""));
        expect(403, service.send(OWNER, POST, "[" + BLOCK + "]"));
    }

    @Test
    void refusedChangeUndoesItsTransactionAndIsAuditedWithoutKeyOrValue() throws Exception {
        MeteringService service = start();
        service.metering.execute(all -> all.tenants().put("t1", ACME)).get();
        String tenant = "[" + BLOCK + ",{'map':'tenants','key':'t1',";

        try (AuditLog audit = new AuditLog()) {
            for (String stale : List.of("null", ACME_JSON.replace("10.50", "10.5"))) {
                assertThat(expect(409, service.send(OWNER, POST, tenant + "'value':null,'expect':" + stale + "}]"))
                                .json())
                        .containsEntry("index", 1L)
                        .containsEntry("outcome", "not_applied");
            }
            assertThat(expect(
                                    400,
                                    service.send(
                                            OWNER, POST, tenant + "'value':" + ACME_JSON.replace("500", "-1") + "}]"))
                            .error())
                    .startsWith("[1].value: ")
                    .contains("a quota is not negative");
            String large = ACME_JSON.replace("Acme", "x".repeat(2 << 20));
            expect(413, service.send(OWNER, POST, tenant + "'value':" + large + "}]"));
            assertThat(service.metering.read().get().blocked()).isEmpty();

            expect(200, service.send(OWNER, POST, tenant + "'value':null,'expect':" + ACME_JSON + "}]"));

            assertThat(service.metering.read().get().blocked()).containsExactly("t1");
            assertThat(service.metering.read().get().tenants()).isEmpty();
            assertThat(audit.lines())
                    .hasSize(5)
                    .allMatch(line -> line.startsWith(
                            "change 1 entry of \"metering.blocked\", 1 entry of \"metering.tenants\" by \"token "))
                    .noneMatch(line -> line.contains("t1") || line.contains("Acme"))
                    .filteredOn(line -> line.endsWith(": not applied"))
                    .hasSize(4);
        }
    }

    @Test
    void conditionSeesTheEarlierChangesOfItsTransaction() throws Exception {
        MeteringService service = start();

        expect(
                200,
                service.send(OWNER, POST, "[" + BLOCK + ",{'map':'blocked','key':'t1','expect':true,'value':null}]"));

        assertThat(service.metering.read().get().blocked()).isEmpty();
    }

    @Test
    void keyIsStoredOnlyWhereTheServiceFindsIt() throws Exception {
        MeteringService service = start();
        service.metering
                .execute(all -> all.tiers().put(new BigDecimal("1.0"), "old"))
                .get();

        assertThat(expect(400, service.send(OWNER, POST, "[{'map':'byMail','key':{'address':'Ada'},'value':'t1'}]"))
                        .error())
                .contains("[0].key", "address=ada");
        expect(200, service.send(OWNER, POST, "[{'map':'byMail','key':{'address':'ada'},'value':'t1'}]"));
        expect(200, service.send(OWNER, POST, "[{'map':'tiers','key':'1.00','expect':'old','value':'new'}]"));

        assertThat(service.metering.read().get().byMail().get(new Mail("Ada"))).isEqualTo("t1");
        assertThat(service.metering.read().get().tiers()).containsOnly(Map.entry(new BigDecimal("1.0"), "new"));
        assertThat(service.send(READER, "GET /records/metering/tiers?key=1", "").json())
                .containsEntry("key", "1.0");
    }

    @Test
    void valueThatItsConstructorRefusesCanBeShownReplacedAndDeleted() throws Exception {
        Replicated<First> lax = Replicated.of(1, "metering", First.class);
        try (var _ = start("1", Map.of(), lax)) {
            lax.execute(all -> all.quotas().putAll(Map.of("a", new Lax(-1), "b", new Lax(-2))))
                    .get();
        }
        Replicated<Checked> strict = Replicated.of(1, "metering", Checked.class);
        MeteringService service = start("1", Map.of(), strict);
        assertThatThrownBy(() -> strict.read().get().quotas().get("a")).hasMessageContaining("negative");

        assertThat(service.send(READER, "GET /records/metering/quotas?key=a", "")
                        .text())
                .contains("{\"quota\":-1}");
        String repair = "[{'key':'a','expect':{'quota':-1},'value':{'quota':1}},{'key':'b','value':null}]";
        expect(200, service.send(OWNER, POST + "?map=quotas", repair));

        assertThat(strict.read().get().quotas()).containsOnly(Map.entry("a", new Strict(1)));
    }

    @Test
    void pagesListEachKeyOfAPrefixOnce() throws Exception {
        MeteringService service = start();
        service.metering
                .execute(all -> {
                    all.blocked().addAll(List.of("", "a", "a b&c+", "a\ud800", "a\uffff", "b"));
                    for (String tenant : List.of("t0", "t1", "t10")) {
                        IntStream.range(0, 3)
                                .forEach(at -> all.ledger().put(new Use(tenant, Instant.ofEpochSecond(at)), (long) at));
                    }
                })
                .get();

        assertThat(pages(service, "blocked?limit=1", "key"))
                .containsExactly("", "a", "a b&c+", "a\ud800", "a\uffff", "b");
        assertThat(pages(service, "blocked?limit=2&prefix=a", "key")).hasSize(4);
        assertThat(pages(service, "ledger?limit=2&prefix=" + Keys.encode("{\"tenant\":\"t1\"}"), "value"))
                .containsExactly(0L, 1L, 2L);
        for (String invalid : List.of("blocked?limit=0", "blocked?prefx=a", "ledger?key=t1", "tiers?prefix=1")) {
            expect(400, service.send(READER, "GET /records/metering/" + invalid, ""));
        }
        assertThat(expect(404, service.send(READER, "GET /records/metering/blocked?key=c", ""))
                        .json())
                .containsEntry("absent", true);
    }

    private static List<Object> pages(MeteringService service, String query, String member) throws Exception {
        List<Object> all = new ArrayList<>();
        Object next = null;
        do {
            String after = next == null ? "" : "&after=" + Keys.encode((String) next);
            Answer page = expect(200, service.send(READER, "GET /records/metering/" + query + after, ""));
            page.objects("entries").forEach(entry -> all.add(entry.get(member)));
            next = page.json().get("next");
        } while (next != null);
        return all;
    }

    @Test
    void scriptsAtAVoterAndAnObserverLoseNoIncrement() throws Exception {
        List<Integer> ports = FreePorts.ports(1);
        Replicated<First> record = Replicated.of(1, "metering", First.class);
        MeteringService voter = start("1", member(1, ports), record);
        MeteringService observer = start("2", member(2, ports), Replicated.of(1, "metering", First.class));
        expect(200, observer.send(OWNER, POST, "[{'map':'quotas','key':'a','value':{'quota':0}}]"));

        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<?> done : threads.invokeAll(Arrays.asList(increments(voter), increments(observer)))) {
                done.get();
            }
        }

        assertThat(record.read().get().quotas().get("a").quota()).isEqualTo(60);
    }

    private static Callable<Boolean> increments(MeteringService service) {
        return () -> {
            for (int done = 0; done < 30; ) {
                Answer read = expect(200, service.send(OWNER, "GET /records/metering/quotas?key=a", ""));
                long quota = (Long) ((Map<?, ?>) read.json().get("value")).get("quota");
                String change = "[{'map':'quotas','key':'a','expect':{'quota':%d},'value':{'quota':%d}}]";
                Answer written = service.send(OWNER, POST, change.formatted(quota, quota + 1));
                assertThat(written.status()).as(written.text()).isIn(200, 409);
                done += written.status() == 200 ? 1 : 0;
            }
            return true;
        };
    }

    @Test
    void addedComponentWaitsForItsVersionAndAnOlderNodeRefusesIt() throws Exception {
        List<Integer> ports = FreePorts.ports(2);
        MeteringService older = start("1", member(1, ports), Replicated.of(1, "metering", First.class));
        String plain = "[{'map':'quotas','key':'a','value':{'quota':1}}]";
        try (var _ = start("2", member(2, ports), Replicated.of(1, "metering", First.class))) {
            expect(200, older.send(OWNER, POST, plain));
        }
        MeteringService newer = start("2", member(2, ports), Replicated.of(1, "metering", Second.class));
        String noted = "[{'map':'quotas','key':'a','value':{'quota':2,'note':'new'}}]";

        expect(200, newer.send(OWNER, POST, noted.replace("'new'", "''")));
        assertThat(expect(504, newer.send(OWNER, POST + "?timeout=500", noted)).notApplied())
                .isTrue();
        assertThat(expect(400, older.send(OWNER, POST, noted)).error()).startsWith("[0].value.note: ");

        assertThat(older.send(READER, "GET /records/metering/quotas?key=a", "").text())
                .contains("\"value\":{\"quota\":2}");
    }
}
