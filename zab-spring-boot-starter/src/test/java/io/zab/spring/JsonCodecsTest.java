package io.zab.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.ParameterizedTypeReference;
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

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void codecUsesTheSettingsOfTheApplicationsMapper(int jackson) throws IOException {
        byte[] bytes = codecs(jackson).of(Order.class).encode(ORDER);

        assertThat(Codec.strings().decode(bytes)).contains("\"order_id\"");
        assertThat(codecs(2).of(Order.class).decode(bytes)).isEqualTo(ORDER);
        assertThat(codecs(3).of(Order.class).decode(bytes)).isEqualTo(ORDER);
        assertThat(codecs(jackson).of(OldOrder.class).decode(bytes).orderId()).isEqualTo(ORDER.orderId());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void mountAcceptsTheCodecAtALaterVersion(int jackson) {
        Codec<String> codec = codecs(jackson).of(String.class);

        assertThat(Mount.of(1, "sender", 2, codec, new SendFromApplyTest.Sender())
                        .version())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void genericTypeKeepsItsElements(int jackson) throws IOException {
        Codec<List<Shape>> codec = codecs(jackson).of(new ParameterizedTypeReference<>() {});

        assertThat(codec.decode(codec.encode(List.of(new Box(1))))).containsExactly(new Box(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void encodingStopsAtTheLimit(int jackson) throws IOException {
        Codec<List<Shape>> codec = codecs(jackson).of(new ParameterizedTypeReference<>() {});
        List<Shape> small = List.of(new Box(1));
        byte[] bytes = codec.encode(small);

        assertThat(codec.encode(small, bytes.length)).isEqualTo(bytes);
        assertThatThrownBy(() -> codec.encode(Collections.nCopies(Integer.MAX_VALUE, new Box(1)), 10_000))
                .isInstanceOf(PayloadTooLargeException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void otherBytesFailWithAnIoException(int jackson) {
        Codec<Order> codec = codecs(jackson).of(Order.class);

        for (String json : List.of("", "null", "{", "[1]")) {
            assertThatIOException().isThrownBy(() -> codec.decode(Codec.bytes().encode(json.getBytes(UTF_8))));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void unreadableTypeIsRefusedWithThePathOfItsField(int jackson) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecs(jackson).of(Plan.class))
                .withMessageContaining("java.lang.Runnable of Plan.tasks[].action");
        assertThatIllegalArgumentException().isThrownBy(() -> codecs(jackson).of(Runnable.class));
    }

    @Test
    void typeWhoseJacksonModuleIsMissingIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codecs(new ObjectMapper()).of(Order.class))
                .withMessageContaining("java.time.Instant of Order.placed");
    }

    @Test
    void missingMapperNamesTheDependency() {
        assertThatIllegalStateException()
                .isThrownBy(() -> codecs("no mapper").of(Order.class))
                .withMessageContaining("spring-boot-starter-json");
    }

    private static JsonCodecs codecs(int jackson) {
        return jackson == 2
                ? codecs(new ObjectMapper()
                        .findAndRegisterModules()
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE))
                : codecs(JsonMapper.builder()
                        .propertyNamingStrategy(tools.jackson.databind.PropertyNamingStrategies.SNAKE_CASE)
                        .build());
    }

    private static JsonCodecs codecs(Object mapper) {
        return new JsonCodecs(new StaticListableBeanFactory(Map.of("mapper", mapper)));
    }
}
