package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.actuate.endpoint.SecurityContext.NONE;

import io.zab.spring.internal.actuate.BackupEndpoint;
import io.zab.spring.internal.actuate.ConsoleEndpoint;
import io.zab.spring.internal.actuate.MembersEndpoint;
import io.zab.spring.internal.actuate.ReplicasEndpoint;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.reflect.OperationMethod;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

@Tag("integration")
class EndpointInputsTest {
    private static final String SECRET = "0123456789abcdef";

    @Test
    void actionRefusesAParameterThatItWouldIgnore(@TempDir Path directory) {
        Contexts.standalone(directory)
                .withPropertyValues(
                        "management.endpoints.web.exposure.include=*",
                        MembersEndpoint.ACCESS + "=UNRESTRICTED",
                        ReplicasEndpoint.ACCESS + "=UNRESTRICTED",
                        ConsoleEndpoint.PREFIX + ".access=UNRESTRICTED",
                        ConsoleEndpoint.PREFIX + ".secret=" + SECRET)
                .run(context -> {
                    ConsoleEndpoint console = context.getBean(ConsoleEndpoint.class);
                    assertRefused(console.perform(NONE, "pause", SECRET, "job", 1L, null, null, null), "seen");
                    assertRefused(console.perform(NONE, "discard", SECRET, "q", 1L, null, null, "SMTP"), "filter");
                    assertRefused(console.perform(NONE, "redrive", SECRET, "q", 1L, null, "new", null), "value");
                    assertRefused(context.getBean(MembersEndpoint.class).perform(NONE, "snapshot", 2, null), "to");
                    assertRefused(
                            context.getBean(ReplicasEndpoint.class).compare(NONE, null, null, true, null), "repair");
                });
    }

    @ParameterizedTest
    @ValueSource(classes = {BackupEndpoint.class, ConsoleEndpoint.class, MembersEndpoint.class, ReplicasEndpoint.class})
    void actuatorRequiresNoParameterButThoseOfThePath(Class<?> endpoint) {
        assertThat(Stream.of(endpoint.getMethods())
                        .filter(method -> method.isAnnotationPresent(ReadOperation.class)
                                || method.isAnnotationPresent(WriteOperation.class))
                        .flatMap(method -> new OperationMethod(method, OperationType.WRITE).getParameters().stream())
                        .filter(each -> each.getAnnotation(Selector.class) == null)
                        .filter(each -> each.getType() != SecurityContext.class))
                .isNotEmpty()
                .noneMatch(OperationParameter::isMandatory);
    }

    private static void assertRefused(WebEndpointResponse<Map<String, Object>> response, String parameter) {
        assertThat(response.getStatus()).isEqualTo(400);
        assertThat(response.getBody().get("error")).asString().contains("\"" + parameter + "\"");
    }
}
