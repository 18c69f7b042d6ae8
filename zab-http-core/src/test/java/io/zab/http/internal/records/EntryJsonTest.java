package io.zab.http.internal.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Since;
import io.zab.Tag;
import io.zab.codec.CodecLayout;
import io.zab.codec.MapCodec;
import io.zab.codec.MapLayout;
import io.zab.codec.RecordSchema;
import io.zab.runtime.record.EntryChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EntryJsonTest {
    enum Plan {
        PAID,
        FREE
    }

    record Numbers(
            long l, int i, short s, byte b, char c, boolean z, double d, float f, BigInteger big, BigDecimal decimal) {}

    record Times(
            Duration duration,
            Instant instant,
            LocalDate date,
            LocalTime time,
            LocalDateTime local,
            Year year,
            YearMonth month,
            MonthDay day,
            ZoneOffset offset,
            OffsetTime offsetTime,
            OffsetDateTime moment,
            ZonedDateTime zoned) {}

    record Others(String text, byte[] bytes, UUID id, Plan plan, Period period, ZoneId zone, Optional<String> note) {}

    sealed interface Shape {
        @Tag(1)
        record Circle(double radius) implements Shape {}

        @Tag(value = 700, since = 3)
        record Dot() implements Shape {}

        sealed interface Newer extends Shape {
            @Tag(3)
            record Dot(String type, @Since(2) Optional<Grown> grown) implements Newer {}
        }
    }

    record Grown(
            int first,
            @Since(2) long count,
            @Since(2) double ratio,
            @Since(2) String text,
            @Since(2) char letter,
            @Since(3) Set<Integer> ports,
            @Since(3) Map<String, Nothing> names,
            @Since(4) List<Inner> inner) {}

    record Inner(boolean flag, @Since(5) Optional<Optional<Long>> twice) {}

    record Nothing(@Since(2) boolean later) {}

    record Nested(
            List<Optional<Inner>> list,
            Set<Inner> set,
            Set<Plan> plans,
            Set<BigDecimal> decimals,
            Set<ZonedDateTime> moments,
            Map<String, Map<String, List<Long>>> maps,
            Map<Long, Set<String>> numbered,
            Map<Inner, Shape> byRecord,
            Map<Plan, Double> byPlan,
            Map<Instant, Character> byTime,
            Map<Character, Float> byLetter) {}

    record Everything(
            Map<Numbers, Numbers> numbers,
            NavigableMap<Times, Times> times,
            Map<Others, Others> others,
            Map<Shape, Shape> shapes,
            Map<Grown, Grown> grown,
            Map<Nested, Nested> nested,
            Map<Nothing, Nothing> nothing,
            Map<Optional<String>, Optional<Optional<Grown>>> optional,
            Map<String, Map<String, List<String>>> texts,
            Map<Double, Set<Double>> doubles,
            Map<BigDecimal, byte[]> decimals,
            Map<ZonedDateTime, List<Grown>> zoned,
            Set<UUID> ids,
            @Since(2) Set<Plan> plans) {}

    record Tenant(
            String name,
            long quota,
            BigDecimal price,
            Plan plan,
            Optional<String> phone,
            Set<Integer> ports,
            @Since(2) List<Shape> shapes) {}

    record Use(String tenant, Instant at, @Since(2) int shard) {}

    record Shop(
            Map<String, Tenant> tenants,
            Map<Use, Double> uses,
            Set<UUID> blocked,
            Map<Long, Optional<Map<String, Float>>> rates) {}

    private static final RecordSchema<Shop> SHOP = RecordSchema.of(Shop.class);
    private static final List<MapLayout> MAPS = mapsOf(SHOP);
    private static final String TENANT =
            "{\"name\":\"Zoë\",\"quota\":9007199254740993,\"price\":\"10.50\",\"plan\":\"PAID\",\"phone\":null,"
                    + "\"ports\":{\"sorted\":[80,443]},\"shapes\":[{\"Circle\":{\"radius\":-0.0}},{\"Dot#700\":{}}]}";

    private static List<MapLayout> mapsOf(RecordSchema<?> schema) {
        return MapLayout.of(CodecLayout.parse(schema.layout().toString()));
    }

    private static String export(MapLayout map, byte[] key, byte[] value) {
        return EntryJson.text(out -> {
            try {
                new EntryJson(map).write(key, value, out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static EntryChange read(List<MapLayout> maps, String line) {
        return ChangeReader.read(("[" + line + "]").getBytes(UTF_8), maps, null).getFirst();
    }

    private static String reformat(String line) {
        EntryChange change = read(MAPS, line);
        return export(change.map(), change.key(), change.written().bytes());
    }

    private static String tenant(String value) {
        return "{\"map\":\"tenants\",\"key\":\"t1\",\"value\":" + value + "}";
    }

    @Test
    void importOfAnExportGivesTheBytesAndVersionOfTheRealCodecForGeneratedEntries() throws IOException {
        RecordSchema<Everything> schema = RecordSchema.of(Everything.class);
        List<MapLayout> maps = mapsOf(schema);
        Random random = new Random(1);
        for (MapLayout map : maps) {
            MapCodec real = schema.maps().get(map.position());
            Type[] types = ((ParameterizedType) Everything.class.getRecordComponents()[map.position()].getGenericType())
                    .getActualTypeArguments();
            for (int round = 0; round < 500; round++) {
                byte[] key = real.encodeKey(new GeneratedValues(random, true).next(types[0]));
                Object value = real.isSet() ? MapCodec.PRESENT : new GeneratedValues(random, false).next(types[1]);
                byte[] bytes = real.encodeValue(value, Integer.MAX_VALUE);

                String line = export(map, key, bytes);
                EntryChange imported = read(maps, line);

                assertThat(imported.key()).as(line).isEqualTo(key);
                assertThat(imported.written().bytes()).as(line).isEqualTo(bytes);
                assertThat(imported.since())
                        .as(line)
                        .isEqualTo(Math.max(real.sinceOfKey(key), real.sinceOfValue(value)));
                assertThat(line).doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
                EntryJson json = new EntryJson(map);
                assertThat(json.parseKey("key", json.formatKey(key))).as(line).isEqualTo(key);
            }
        }
    }

    @Test
    void valueHasTheDocumentedForm() throws IOException {
        Tenant tenant = new Tenant(
                "Zoë",
                9007199254740993L,
                new BigDecimal("10.50"),
                Plan.PAID,
                Optional.empty(),
                new TreeSet<>(List.of(443, 80)),
                List.of(new Shape.Circle(-0.0), new Shape.Dot()));

        assertThat(new EntryJson(MAPS.getFirst())
                        .formatValue(SHOP.maps().getFirst().encodeValue(tenant, 1_000)))
                .isEqualTo(TENANT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'map':'uses','key':{'tenant':'t','at':'2027-01-10T02:00:00Z','shard':0},'value':'NaN'}",
                "{'map':'blocked','key':'00000000-0000-0001-0000-000000000002','value':true}",
                "{'map':'rates','key':-1,'value':[]}",
                "{'map':'rates','key':1,'value':[{'b':0.1,'a':2.0}]}",
                "{'map':'rates','key':1,'value':[{'comparator':{'b':0.1,'a':2.0}}]}",
                "{'map':'rates','key':1,'value':[[['sorted',1.0]]]}"
            })
    void documentedFormIsKept(String line) {
        assertThat(reformat(line.replace('\'', '"'))).isEqualTo(line.replace('\'', '"'));
    }

    @Test
    void timeMayHaveABlankAndAnOffset() {
        assertThat(
                        reformat(
                                "{\"map\":\"uses\",\"key\":{\"tenant\":\"\",\"at\":\"2027-01-10 03:00:00+01:00\"},\"value\":1}"))
                .contains("2027-01-10T02:00:00Z");
    }

    @Test
    void writesCharactersAboveTheBasicPlaneSoThatGrepFindsThem() {
        String line = tenant(
                "{\"name\":\"𠮷田 😀 \\\\ud842\\\\udfb7 \\u009b \\udb40\\udc01\",\"quota\":0,\"price\":\"1\",\"plan\":\"FREE\","
                        + "\"phone\":null,\"ports\":[],\"shapes\":[]}");

        assertThat(reformat(line)).isEqualTo(line);
    }

    @Test
    void acceptsAnyOrderOfMembersAndFillsInOptionalAndAddedComponents() {
        String typed = """
                { "value": {"ports": {"sorted": [443, 80, 22]}, "plan": "FREE", "price": 1.50, "quota": -0, "name": ""},
                  "key": "t1", "map": "tenants" }""";

        assertThat(reformat(typed))
                .isEqualTo(tenant("{\"name\":\"\",\"quota\":0,\"price\":\"1.50\",\"plan\":\"FREE\",\"phone\":null,"
                        + "\"ports\":{\"sorted\":[22,80,443]},\"shapes\":[]}"));
        assertThat(read(MAPS, typed).since()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "name":"Zoë",       |                         | value.name: this String is missing
            "name"              | "nmae"                  | value.nmae: Tenant has no such component
            "phone":null        | "plan":"FREE"           | value.plan: the component is repeated
            "Zoë"               | null                    | value.name: expected a string, but found null
            "Zoë"               | "\\ud800"               | value.name: the string has an unpaired surrogate
            9007199254740993    | 9223372036854775808     | value.quota: expected long from
            9007199254740993    | 1.0                     | value.quota: expected long as a whole number
            9007199254740993    | "1"                     | value.quota: expected long as a whole number
            "10.50"             | "10,50"                 | value.price: expected BigDecimal
            "PAID"              | "paid"                  | value.plan: Plan has no constant "paid". It has FREE, PAID
            {"sorted":[80,443]} | [1,2,2147483648]        | value.ports[2]: expected int from
            {"sorted":[80,443]} | [1,2,1]                 | value.ports[2]: the element is repeated
            {"sorted":[80,443]} | {"sorted":[1],"x":1}    | value.ports: expected no member after "sorted"
            {"sorted":[80,443]} | {}                      | value.ports: expected an array
            -0.0                | 1e999                   | value.shapes[0].Circle.radius: expected a number in the range
            "Circle"            | "Square"                | value.shapes[0]: expected an object whose only member is one of Circle, Dot#3, Dot#700
            """)
    void refusalNamesThePath(String valid, String invalid, String error) {
        String line = tenant(TENANT.replace(valid, invalid == null ? "" : invalid));

        assertThatThrownBy(() -> read(MAPS, line)).hasMessageStartingWith("[0]." + error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                      | The body must be an array
            [] []                                                   | not JSON: more text follows
            [1]                                                     | [0]: expected an object
            [{"map":"rates","key":1,"value":[]},{"map":             | [1]: not JSON: the text ends early
            [{"key":1,"value":[]}]                                  | [0].map: the member is missing
            [{"map":"rate","key":1,"value":[]}]                     | [0].map: The record has no map "rate"
            [{"map":"rates","value":[]}]                            | [0].key: the member is missing
            [{"map":"rates","key":1}]                               | [0].value: the member is missing
            [{"map":"rates","key":1,"value":[],"value":null}]       | [0].value: the member is repeated
            [{"map":"rates","key":1,"value":[],"expected":null}]    | [0].expected: a change has only
            [{"map":"rates","key":1,"value":[{},{}]}]               | [0].value[1]: an Optional has at most one
            [{"map":"rates","key":1,"value":[{"a":1,"a":2}]}]       | [0].value[0].a: the key is repeated
            [{"map":"rates","key":1,"value":[[["a"]]]}]             | [0].value[0][0][1]: expected a value
            [{"map":"blocked","key":"1-1-1-1-1","value":true}]      | [0].key: expected UUID
            [{"map":"blocked","value":false}]                       | [0].value: blocked is a set
            """)
    void malformedTransactionIsRefused(String body, String error) {
        assertThatThrownBy(() -> ChangeReader.read(body.getBytes(UTF_8), MAPS, null))
                .isInstanceOf(InvalidEntryException.class)
                .hasMessageStartingWith(error);
    }

    @Test
    void refusesDeepNestingLongNumbersAndMalformedUtf8() {
        assertThatThrownBy(() -> read(MAPS, tenant("[".repeat(100_000)))).hasMessageContaining("nests deeper");
        assertThatThrownBy(() -> read(MAPS, tenant(TENANT.replace("10.50", "9".repeat(1_000_000)))))
                .hasMessageContaining("value.price: a number may have at most");
        assertThatThrownBy(() -> ChangeReader.read(new byte[] {'[', '"', (byte) 0xC0, (byte) 0x80}, MAPS, null))
                .hasMessageContaining("not UTF-8");
    }

    @Test
    void prefixOfComponentsMatchesWholeComponentsAlsoOfKeysWithAddedOnes() {
        MapLayout.Prefix prefix = new EntryJson(MAPS.get(1)).parsePrefix("{\"tenant\":\"t1\"}");
        MapCodec uses = SHOP.maps().get(1);

        assertThat(prefix.matches(uses.encodeKey(new Use("t1", Instant.EPOCH, 0))))
                .isTrue();
        assertThat(prefix.matches(uses.encodeKey(new Use("t1", Instant.EPOCH, 7))))
                .isTrue();
        assertThat(prefix.matches(uses.encodeKey(new Use("t10", Instant.EPOCH, 7))))
                .isFalse();
        assertThatThrownBy(() -> new EntryJson(MAPS.get(1)).parsePrefix("{\"at\":\"1970-01-01T00:00:00Z\"}"))
                .hasMessage("prefix.tenant: this String is missing");
        assertThatThrownBy(() -> new EntryJson(MAPS.get(2)).parsePrefix("0"))
                .hasMessageContaining("only strings and records");
    }

    @Test
    void olderLayoutNeitherShowsNorAcceptsAComponentThatItLacks() {
        List<MapLayout> older = MapLayout.of(SHOP.layout().upTo(1));
        EntryChange newer = read(MAPS, tenant(TENANT));

        assertThatThrownBy(() -> new EntryJson(older.getFirst())
                        .formatValue(newer.written().bytes()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Upgrade this node");
        assertThatThrownBy(() -> read(older, tenant(TENANT))).hasMessageContaining("value.shapes: Tenant has no such");
    }
}
