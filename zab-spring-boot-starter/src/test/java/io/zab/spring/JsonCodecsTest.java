package io.zab.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.PayloadTooLargeException;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

class JsonCodecsTest {
    record Order(UUID orderId, Instant placed, Shape shape, List<Order> parts) {}

    record OldOrder(UUID orderId) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Box.class))
    interface Shape {}

    record Box(int side) implements Shape {}

    record Task(Runnable action) {}

    record Plan(List<Task> tasks) {}

    private static final Order ORDER = new Order(new UUID(1, 2), Instant.EPOCH, new Box(3), List.of());

    @Test
    void codecUsesTheSettingsOfTheApplicationsMapper() throws IOException {
        byte[] bytes = codecs().of(Order.class).encode(ORDER);

        assertThat(Codec.strings().decode(bytes)).contains("\"order_id\"");
        assertThat(codecs().of(Order.class).decode(bytes)).isEqualTo(ORDER);
        assertThat(codecs().of(OldOrder.class).decode(bytes).orderId()).isEqualTo(ORDER.orderId());
    }

    @Test
    void mountAcceptsTheCodecAtALaterVersion() {
        Codec<String> codec = codecs().of(String.class);

        assertThat(Mount.of(1, "sender", 2, codec, new SendFromApplyTest.Sender())
                        .version())
                .isEqualTo(2);
    }

    @Test
    void genericTypeKeepsItsElements() throws IOException {
        Codec<List<Shape>> codec = codecs().of(new ParameterizedTypeReference<>() {});

        assertThat(codec.decode(codec.encode(List.of(new Box(1))))).containsExactly(new Box(1));
    }

    @Test
    void encodingStopsAtTheLimit() throws IOException {
        Codec<List<Shape>> codec = codecs().of(new ParameterizedTypeReference<>() {});
        List<Shape> small = List.of(new Box(1));
        byte[] bytes = codec.encode(small);

        assertThat(codec.encode(small, bytes.length)).isEqualTo(bytes);
        assertThatThrownBy(() -> codec.encode(Collections.nCopies(Integer.MAX_VALUE, new Box(1)), 10_000))
                .isInstanceOf(PayloadTooLargeException.class);
    }

    @Test
    void otherBytesFailWithAnIoException() {
        Codec<Order> codec = codecs().of(Order.class);

        for (String json : List.of("", "null", "{", "[1]")) {
            assertThatIOException().isThrownBy(() -> codec.decode(Codec.bytes().encode(json.getBytes(UTF_8))));
        }
    }

    @Test
    void unreadableTypeIsRefusedWithThePathOfItsField() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecs().of(Plan.class))
                .withMessageContaining("java.lang.Runnable of Plan.tasks[].action");
        assertThatIllegalArgumentException().isThrownBy(() -> codecs().of(Runnable.class));
    }

    @Test
    void mapperOfJackson2IsRefusedWithTheDependencyToAdd() {
        assertThatIllegalStateException()
                .isThrownBy(() -> codecs(new ObjectMapper()).of(Order.class))
                .withMessageContaining("Spring Boot 4.1 or later with spring-boot-starter-json");
    }

    private static JsonCodecs codecs() {
        return codecs(JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build());
    }

    private static JsonCodecs codecs(Object mapper) {
        return new JsonCodecs(new StaticListableBeanFactory(Map.of("mapper", mapper)));
    }
}
