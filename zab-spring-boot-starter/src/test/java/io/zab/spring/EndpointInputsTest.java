package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.boot.actuate.endpoint.SecurityContext.NONE;

import io.zab.spring.internal.actuate.ConsoleEndpoint;
import io.zab.spring.internal.actuate.MembersEndpoint;
import io.zab.spring.internal.actuate.ReplicasEndpoint;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

    private static void assertRefused(WebEndpointResponse<Map<String, Object>> response, String parameter) {
        assertThat(response.getStatus()).isEqualTo(400);
        assertThat(response.getBody().get("error")).asString().contains("\"" + parameter + "\"");
    }
}
