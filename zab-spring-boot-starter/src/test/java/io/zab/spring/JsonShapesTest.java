package io.zab.spring;

import static io.zab.spring.StoredJsonTest.JACKSON_2;
import static io.zab.spring.StoredJsonTest.bootsMapper;
import static io.zab.spring.StoredJsonTest.read;
import static io.zab.spring.StoredJsonTest.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Reads classes of many shapes, under several settings, as the codec and as Jackson 2 write them. */
@SuppressWarnings("UnusedVariable") // Jackson and the comparison read the fields.
class JsonShapesTest {
    private record Mappers(String setting, JsonMapper current, ObjectMapper earlier) {
        Mappers(String setting, ObjectMapper earlier) {
            this(setting, bootsMapper("spring.jackson." + setting), earlier);
        }

        @Override
        public String toString() {
            return setting;
        }
    }

    private static final JsonMapper DEFAULT = bootsMapper();
    private static final List<Mappers> MAPPERS = List.of(
            new Mappers("use-jackson2-defaults=false", JACKSON_2),
            new Mappers("use-jackson2-defaults=true", JACKSON_2),
            new Mappers("datatype.enum.read-unknown-enum-values-using-default-value=true", JACKSON_2),
            new Mappers("datatype.enum.read-unknown-enum-values-as-null=true", JACKSON_2),
            new Mappers(
                    "property-naming-strategy=SNAKE_CASE",
                    JACKSON_2.copy().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)),
            new Mappers(
                    "property-naming-strategy=UPPER_CAMEL_CASE",
                    JACKSON_2.copy().setPropertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)));

    enum Money {
        USD,
        CAD,
        EUR;

        @Override
        public String toString() {
            return this == EUR ? "euro" : "$";
        }
    }

    enum Stage {
        @JsonAlias("settled")
        PAID,
        @JsonProperty("gone")
        SHIPPED,
        @JsonEnumDefaultValue
        UNKNOWN;

        @Override
        public String toString() {
            return "is " + name().toLowerCase(Locale.ROOT);
        }
    }

    enum Coded {
        ONE,
        TWO;

        @JsonValue
        String code() {
            return "c" + name();
        }

        @Override
        public String toString() {
            return "code";
        }
    }

    record Constants(
            List<Money> list, EnumSet<Money> set, Map<Money, Stage> map, EnumMap<Stage, Money> byStage, Coded coded) {}

    record Plain(byte[] bytes, char letter, OptionalInt count, Timestamp time, BigDecimal amount, boolean isOpen) {}

    record Capitals(String eTag, String URL, String xCoord, String customerID) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Lamp.class))
    interface Item {}

    record Lamp(BigDecimal price) implements Item {}

    static final class GettersOnly {
        private final List<Item> positions = new ArrayList<>();
        private final Map<String, Money> byName = new HashMap<>();
        private final Set<String> labels = new TreeSet<>(Set.of("new"));
        private final List<String> links = new ArrayList<>();

        public List<Item> getLines() {
            return positions;
        }

        public Map<String, Money> getPrices() {
            return byName;
        }

        public Set<String> getTags() {
            return labels;
        }

        public List<String> getURLs() {
            return links;
        }
    }

    static final class Guarded {
        private final List<String> positions = new ArrayList<>();
        private final List<String> remarks = new ArrayList<>();
        private final Map<String, Integer> byName = new HashMap<>();

        public List<String> getLines() {
            return Collections.unmodifiableList(positions);
        }

        public List<String> getCheapLines() {
            return positions.stream().filter("bulb"::equals).toList();
        }

        public List<String> getNotes() {
            return new ArrayList<>(remarks);
        }

        public Map<String, Integer> getCounts() {
            return Map.copyOf(byName);
        }
    }

    static final class Derived {
        private final Map<String, String> owners = new HashMap<>();
        public List<String> names = new ArrayList<>();

        public Map<String, String> getOwners() {
            return owners;
        }

        public Collection<String> getValues() {
            return owners.values();
        }

        public List<String> getAllNames() {
            return names;
        }

        public List<String> getSameNames() {
            return names;
        }

        public List<Comparable<String>> getSortKeys() {
            return List.copyOf(names);
        }
    }

    static final class Acronyms {
        private String url;
        private String xCoord;
        private String sku;
        private String code;
        private boolean tlsEnabled;

        public String getURL() {
            return url;
        }

        public String getxCoord() {
            return xCoord;
        }

        public void setxCoord(String xCoord) {
            this.xCoord = xCoord;
        }

        public String getSKU() {
            return sku;
        }

        public void setSku(String sku) {
            this.sku = sku;
        }

        public String getVATCode() {
            return code;
        }

        public void setVATCode(String code) {
            this.code = code;
        }

        public boolean isTLSEnabled() {
            return tlsEnabled;
        }
    }

    public static final class Immutable {
        private final String url;
        private final int size;

        public Immutable(String url, int size) {
            this.url = url;
            this.size = size;
        }

        public String getURL() {
            return url;
        }

        public int getSize() {
            return size;
        }
    }

    static final class Open {
        private final Map<String, Object> rest = new HashMap<>();

        @JsonAnyGetter
        public Map<String, Object> getRest() {
            return rest;
        }

        @JsonAnySetter
        public void set(String name, Object value) {
            rest.put(name, value);
        }
    }

    private static <T> T with(T value, Consumer<T> change) {
        change.accept(value);
        return value;
    }

    static Stream<Arguments> shapes() {
        return Stream.of(
                        Money.CAD,
                        Money.EUR,
                        Stage.PAID,
                        Stage.SHIPPED,
                        new Constants(
                                List.of(Money.values()),
                                EnumSet.of(Money.CAD),
                                Map.of(Money.USD, Stage.PAID, Money.CAD, Stage.SHIPPED),
                                new EnumMap<>(Map.of(Stage.PAID, Money.CAD)),
                                Coded.TWO),
                        new Plain(new byte[] {1}, 'a', OptionalInt.of(2), new Timestamp(1234), BigDecimal.TEN, true),
                        new Capitals("a", "b", "c", "d"),
                        with(new GettersOnly(), value -> {
                            value.positions.add(new Lamp(new BigDecimal("0.10000000000000000010")));
                            value.byName.put("lamp", Money.CAD);
                            value.labels.clear();
                            value.labels.add("old");
                            value.links.add("urn:a");
                        }),
                        with(new Guarded(), value -> {
                            value.positions.addAll(List.of("lamp", "bulb"));
                            value.remarks.add("fragile");
                            value.byName.put("lamp", 2);
                        }),
                        with(new Derived(), value -> {
                            value.owners.put("lamp", "ann");
                            value.names.add("bob");
                        }),
                        with(new Acronyms(), value -> {
                            value.url = "a";
                            value.xCoord = "b";
                            value.sku = "c";
                            value.code = "d";
                            value.tlsEnabled = true;
                        }),
                        with(new Open(), value -> value.set("someKey", List.of(1))))
                .flatMap(value -> MAPPERS.stream()
                        .map(mappers -> Arguments.argumentSet(
                                value.getClass().getSimpleName() + ", " + mappers, value, mappers)));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void whatWasSentArrives(Object value, Mappers mappers) throws IOException {
        assertReadsAs(value, write(mappers.current, value, value.getClass()), mappers.current);
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void whatJackson2StoredIsReadAsItWas(Object value, Mappers mappers) throws IOException {
        assertReadsAs(value, mappers.earlier.writeValueAsString(value), mappers.current);
    }

    private static void assertReadsAs(Object value, String json, JsonMapper mapper) throws IOException {
        assertThat((Object) read(mapper, json, value.getClass()))
                .as(json)
                .usingRecursiveComparison()
                .isEqualTo(value);
    }

    @Test
    void constructorGetsAPropertyWithCapitalsInEitherSpelling() throws IOException {
        Immutable value = new Immutable("a", 2);

        assertReadsAs(value, write(DEFAULT, value, Immutable.class), DEFAULT);
        assertReadsAs(value, JACKSON_2.writeValueAsString(value), DEFAULT);
    }

    static final class Indexed {
        private final List<String> names = new ArrayList<>();

        public List<String> getNames() {
            return names;
        }

        public Map<Lamp, String> getIndex() {
            return Map.of();
        }

        public List<String> getFirst() {
            return List.of(names.getFirst());
        }
    }

    @Test
    void computedCollectionIsSkippedEvenIfItCannotBeRead() throws IOException {
        Indexed value = with(new Indexed(), indexed -> indexed.names.add("a"));

        assertReadsAs(value, write(DEFAULT, value, Indexed.class), DEFAULT);
    }

    @Test
    void storedTextOfAConstantIsRefusedOnlyIfSeveralShareIt() throws IOException {
        assertThat(read(DEFAULT, "\"euro\"", Money.class)).isEqualTo(Money.EUR);
        assertThat(read(DEFAULT, "\"settled\"", Stage.class)).isEqualTo(Stage.PAID);
        assertThatIOException().isThrownBy(() -> read(DEFAULT, "\"$\"", Money.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"prices\":{\"lamp\":\"GBP\"}}", "{\"lines\":[{\"@type\":\"Chair\"}]}"})
    void collectionWithAnUnreadableElementDoesNotArriveEmpty(String json) {
        assertThatIOException().isThrownBy(() -> read(DEFAULT, json, GettersOnly.class));
    }

    @Test
    void finalCollectionWithAnUnreadableElementDoesNotArriveEmpty() {
        assertThatIOException().isThrownBy(() -> read(DEFAULT, "{\"owners\":{\"lamp\":[]}}", Derived.class));
    }
}
