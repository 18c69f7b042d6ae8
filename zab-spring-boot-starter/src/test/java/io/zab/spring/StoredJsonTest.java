package io.zab.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.zab.Codec;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.json.JsonMapper;

/** Exchanges values with an application on Jackson 2, as a stored message does, and a rolling deploy in both directions. */
class StoredJsonTest {
    /** The mapper that Spring Boot 3.5 configures. */
    static final ObjectMapper JACKSON_2 = new ObjectMapper()
            .findAndRegisterModules()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);

    private static final JsonMapper DEFAULT = bootsMapper();
    private static final JsonMapper WITH_UPGRADE_STEP = bootsMapper("spring.jackson.use-jackson2-defaults=true");

    enum Status {
        PAID;

        @Override
        public String toString() {
            return "Paid in full";
        }
    }

    record Payment(Status status, Map<Status, Integer> counts) {}

    record Order(UUID id, int items, boolean urgent, String note, Optional<String> coupon, List<Instant> steps) {}

    record Season(Month first, List<Month> others, Map<Month, Integer> days) {}

    record Due(@JsonFormat(pattern = "MM") Month month) {}

    record Tagged(@JsonProperty("etag") String eTag, String xCoord) {}

    static final class Basket {
        private final List<String> items = new ArrayList<>();

        public List<String> getItems() {
            return items;
        }
    }

    static final class Page {
        private String eTag;
        private String link;

        public String getETag() {
            return eTag;
        }

        public String getURL() {
            return link;
        }

        public void setURL(String url) {
            link = url;
        }
    }

    static final class Stamped {
        public final List<String> sent = List.of("new");

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public final List<String> own = List.of("new");
    }

    static final class Labelled {
        private final Comparable<String> label = "fixed";
        public final List<String> tags = new ArrayList<>();
        public int size;

        public Comparable<String> getLabel() {
            return label;
        }
    }

    static JsonMapper bootsMapper(String... properties) {
        AtomicReference<JsonMapper> mapper = new AtomicReference<>();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(JacksonAutoConfiguration.class))
                .withPropertyValues(properties)
                .run(context -> mapper.set(context.getBean(JsonMapper.class)));
        return mapper.get();
    }

    private static <T> Codec<T> codec(JsonMapper mapper, Class<T> type) {
        return new JsonCodecs(new StaticListableBeanFactory(Map.of("mapper", mapper))).of(type);
    }

    static <T> T read(JsonMapper mapper, String json, Class<T> type) throws IOException {
        return codec(mapper, type).decode(Codec.bytes().encode(json.getBytes(UTF_8)));
    }

    static <T> String write(JsonMapper mapper, Object value, Class<T> type) throws IOException {
        return Codec.strings().decode(codec(mapper, type).encode(type.cast(value)));
    }

    static Stream<Object> commonValues() {
        Instant time = Instant.parse("2030-01-02T03:04:05.123456789Z");
        return Stream.of(
                time,
                Date.from(time),
                Duration.parse("PT90.000000001S"),
                Period.of(1, 2, 3),
                LocalDate.of(2030, 1, 2),
                LocalTime.of(3, 4),
                LocalDateTime.of(2030, 1, 2, 3, 4),
                OffsetDateTime.parse("2030-01-02T03:04:05Z"),
                ZonedDateTime.parse("2030-01-02T03:04:05Z"),
                Year.of(2030),
                YearMonth.of(2030, 1),
                MonthDay.of(1, 2),
                ZoneId.of("Europe/Paris"),
                DayOfWeek.MONDAY,
                Month.JANUARY,
                new Season(Month.DECEMBER, List.of(Month.MAY), Map.of(Month.JUNE, 1)),
                Locale.CANADA_FRENCH,
                Currency.getInstance("EUR"),
                URI.create("urn:order:1"),
                new BigDecimal("10.50"),
                Long.MAX_VALUE,
                "caf\u00E9 \uD83D\uDE00",
                new Order(new UUID(1, 2), 3, true, null, Optional.of("spring"), List.of(time)),
                new Order(null, 0, false, "", Optional.empty(), null),
                new Tagged("a", "b"));
    }

    static Stream<Object> valuesWithTwoForms() {
        return Stream.of(Status.PAID, new Payment(Status.PAID, Map.of(Status.PAID, 1)));
    }

    private static Class<?> typeOf(Object value) {
        return value instanceof ZoneId ? ZoneId.class : value.getClass();
    }

    @ParameterizedTest
    @MethodSource({"commonValues", "valuesWithTwoForms"})
    void valueOfJackson2IsRead(Object value) throws IOException {
        String json = JACKSON_2.writeValueAsString(value);

        assertThat(read(DEFAULT, json, typeOf(value))).isEqualTo(value);
        assertThat(read(WITH_UPGRADE_STEP, json, typeOf(value))).isEqualTo(value);
    }

    @ParameterizedTest
    @MethodSource("commonValues")
    void jackson2ReadsWhatTheDefaultsWrite(Object value) throws IOException {
        assertThat((Object) JACKSON_2.readValue(write(DEFAULT, value, typeOf(value)), typeOf(value)))
                .isEqualTo(value);
    }

    @ParameterizedTest
    @MethodSource({"commonValues", "valuesWithTwoForms"})
    void jackson2ReadsWhatTheUpgradeStepWrites(Object value) throws IOException {
        assertThat((Object) JACKSON_2.readValue(write(WITH_UPGRADE_STEP, value, typeOf(value)), typeOf(value)))
                .isEqualTo(value);
    }

    @ParameterizedTest
    @MethodSource({"commonValues", "valuesWithTwoForms"})
    void upgradeStepIsUndoneNodeByNode(Object value) throws IOException {
        Class<?> type = typeOf(value);

        assertThat(read(DEFAULT, write(WITH_UPGRADE_STEP, value, type), type)).isEqualTo(value);
        assertThat(read(WITH_UPGRADE_STEP, write(DEFAULT, value, type), type)).isEqualTo(value);
    }

    @ParameterizedTest
    @MethodSource({"commonValues", "valuesWithTwoForms"})
    void plainMapperOfJackson3AndTheCodecReadEachOther(Object value) throws IOException {
        Class<?> type = typeOf(value);

        assertThat((Object) DEFAULT.readValue(write(DEFAULT, value, type), type))
                .isEqualTo(value);
        assertThat(read(DEFAULT, DEFAULT.writeValueAsString(value), type)).isEqualTo(value);
    }

    @Test
    void monthKeepsTheApplicationsFormat() throws IOException {
        assertThat(write(DEFAULT, new Due(Month.MAY), Due.class)).isEqualTo("{\"month\":\"05\"}");
    }

    record Limits(int refundMax, boolean audit, char grade, double rate) {
        public boolean isStrict() {
            return refundMax < 100;
        }
    }

    record Regions(Map<String, Limits> limits) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tolerant(int refundMax) {}

    @Test
    void missingPrimitiveIsZeroOrFalse() throws IOException {
        Limits stored = new Limits(50, false, '\0', 0);

        assertThat(read(DEFAULT, "{\"refundMax\":50}", Limits.class)).isEqualTo(stored);
        assertThat(read(DEFAULT, "{\"refundMax\":50,\"strict\":true}", Limits.class))
                .isEqualTo(stored);
        assertThat(read(DEFAULT, "{\"limits\":{\"eu\":{\"refundMax\":50}}}", Regions.class))
                .isEqualTo(new Regions(Map.of("eu", stored)));
    }

    @ParameterizedTest
    @ValueSource(classes = {Limits.class, Tolerant.class})
    void misspeltPrimitiveIsRefusedByName(Class<?> type) {
        assertThatIOException()
                .isThrownBy(() -> read(DEFAULT, "{\"refundMx\":50}", type))
                .withMessageContaining("refundMx");
    }

    @Test
    void unknownPropertyIsIgnoredIfNothingIsMissing() throws IOException {
        assertThat(read(DEFAULT, "{\"items\":2,\"urgent\":true,\"colour\":1}", Order.class)
                        .items())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"items\":null,\"urgent\":null}", "{\"colour\":{\"name\":\"red\"}}"})
    void applicationsMapperDecidesAboutANullOrMisspeltPrimitive(String json) throws IOException {
        JsonMapper lenient = bootsMapper("spring.jackson.deserialization.fail-on-null-for-primitives=false");

        assertThatIOException().isThrownBy(() -> read(DEFAULT, json, Order.class));
        assertThat(read(WITH_UPGRADE_STEP, json, Order.class)).isEqualTo(JACKSON_2.readValue(json, Order.class));
        assertThat(read(lenient, json, Order.class)).isEqualTo(JACKSON_2.readValue(json, Order.class));
    }

    @Test
    void finalFieldKeepsItsOwnValueOnlyIfItIsReadOnly() throws IOException {
        Stamped stamped = read(DEFAULT, "{\"sent\":[\"old\"],\"own\":[\"old\"]}", Stamped.class);

        assertThat(stamped.sent).containsExactly("old");
        assertThat(stamped.own).containsExactly("new");
    }

    @Test
    void finalCollectionKeepsItsElements() throws IOException {
        Basket basket = new Basket();
        basket.getItems().add("tea");

        assertThat(read(DEFAULT, JACKSON_2.writeValueAsString(basket), Basket.class)
                        .getItems())
                .containsExactly("tea");
        assertThat(JACKSON_2
                        .readValue(write(DEFAULT, basket, Basket.class), Basket.class)
                        .getItems())
                .containsExactly("tea");
    }

    @Test
    void finalFieldThatCannotBeReadIsSkipped() throws IOException {
        Labelled labelled = read(DEFAULT, "{\"label\":{},\"size\":2,\"tags\":[\"a\"]}", Labelled.class);

        assertThat(labelled.size).isEqualTo(2);
        assertThat(labelled.tags).containsExactly("a");
    }

    @Test
    void propertyThatBeginsWithTwoCapitalsIsReadInEitherSpelling() throws IOException {
        Page page = new Page();
        page.eTag = "a";
        page.link = "b";

        for (String json : List.of(JACKSON_2.writeValueAsString(page), write(DEFAULT, page, Page.class))) {
            assertThat(read(DEFAULT, json, Page.class))
                    .usingRecursiveComparison()
                    .isEqualTo(page);
        }
    }

    @Test
    void unknownConstantIsStillRefused() {
        assertThatIOException().isThrownBy(() -> read(DEFAULT, "\"REFUNDED\"", Status.class));
    }
}
