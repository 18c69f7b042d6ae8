package io.zab.examples.docs.codecs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.zab.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples for Jackson 2 in docs/develop/change-a-state-machine.md. */
class Jackson2PageTest {
    ObjectMapper json = JsonMapper.builder()
            .defaultPropertyInclusion(JsonInclude.Value.construct(Include.NON_NULL, Include.ALWAYS))
            .build();

    record FirstOrder(long amount) {}

    record Order(long amount, @Nullable String coupon) {}

    Codec<Order> codec = Codec.of(
            json::writeValueAsBytes,
            bytes -> json.readValue(bytes, Order.class),
            order -> order.coupon() != null ? 2 : 1);

    private final Codec<FirstOrder> firstCodec =
            Codec.of(json::writeValueAsBytes, bytes -> json.readValue(bytes, FirstOrder.class));

    @Test
    void storedCommandsKeepTheirContent() throws IOException {
        for (String stored : Files.readAllLines(Path.of("src/test/commands/version-1.jsonl"))) {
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
}
