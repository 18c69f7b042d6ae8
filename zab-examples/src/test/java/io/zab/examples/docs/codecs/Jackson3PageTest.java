package io.zab.examples.docs.codecs;

import static io.zab.examples.docs.codecs.StoredCommandsTest.storedCommands;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.zab.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/** The examples for Jackson 3 in docs/reference/codecs.md. */
class Jackson3PageTest extends JacksonValues {
    ObjectMapper json = JsonMapper.builder()
            .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.construct(Include.NON_NULL, Include.ALWAYS))
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .addModule(new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .build();

    record FirstOrder(long amount) {}

    record Order(long amount, @Nullable String coupon) {}

    Codec<Order> codec = Codec.of(
            json::writeValueAsBytes,
            bytes -> json.readValue(bytes, Order.class),
            order -> order.coupon() != null ? 2 : 1);

    private final Codec<FirstOrder> firstCodec =
            Codec.of(json::writeValueAsBytes, bytes -> json.readValue(bytes, FirstOrder.class));

    @Override
    <T> Codec<T> codecOf(Class<T> type) {
        return Codec.of(json::writeValueAsBytes, bytes -> json.readValue(bytes, type));
    }

    @Test
    void storedCommandsKeepTheirContent() throws IOException {
        for (String stored : storedCommands(Path.of("src/test/commands/version-1.jsonl"))) {
            Order order = json.readValue(stored, Order.class);
            assertThat(json.readTree(json.writeValueAsBytes(order))).isEqualTo(json.readTree(stored));
            assertThat(codec.since(order)).isEqualTo(1);
        }
        assertThat(codec.since(new Order(100, "SPRING"))).isEqualTo(2);
    }

    @Test
    void storedCommandsExposeTheDefaultMapper() {
        json = new ObjectMapper();

        assertThatThrownBy(this::storedCommandsKeepTheirContent)
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("\"coupon\":null");
    }

    @Test
    void advisedFieldTypesAreWrittenOnlyIfSet() throws IOException {
        record Wide(
                long amount,
                Long points,
                Boolean gift,
                List<String> tags,
                Map<String, String> notes,
                FirstOrder part) {}
        String stored = "{\"amount\":100}";
        var empty = new Wide(0, 0L, false, List.of(), Collections.singletonMap("note", null), new FirstOrder(0));

        assertThat(json.writeValueAsString(json.readValue(stored, Wide.class))).isEqualTo(stored);
        assertThat(json.readValue(json.writeValueAsBytes(empty), Wide.class)).isEqualTo(empty);
    }

    @Test
    void firstReleaseRejectsAnUnknownField() throws IOException {
        byte[] bytes = codec.encode(new Order(100, "SPRING"));

        assertThatThrownBy(() -> firstCodec.decode(bytes)).hasMessageContaining("coupon");
    }

    @Test
    @Tag("integration")
    void addedFieldSurvivesRollbackAndRollout() throws Exception {
        Rollout.assertSafe(firstCodec, codec, new Order(100, null), new Order(100, "SPRING"));
    }

    @Test
    void timesKeepTheirOffsetAndZone() throws IOException {
        assertThat(readBack(Times.class, TIMES)).isEqualTo(TIMES);
    }

    @Test
    void annotatedFieldLeavesTheBytesOfADefaultMapperUnchanged() throws IOException {
        record Annotated(
                long amount,
                @JsonInclude(Include.NON_NULL) @Nullable String coupon) {}
        json = new ObjectMapper();
        byte[] stored = codecOf(FirstOrder.class).encode(new FirstOrder(100));

        assertThat(codecOf(Annotated.class).encode(new Annotated(100, null))).isEqualTo(stored);
        assertThat(codecOf(Annotated.class).decode(stored)).isEqualTo(new Annotated(100, null));
    }
}
