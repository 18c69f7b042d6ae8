package io.zab.http.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrowserGuardTest {
    @ParameterizedTest
    @CsvSource({
        "true, node:1, , , curl,",
        "true, node:1, , , node, *",
        "true, node:1, , , Mozilla/5.0 PowerShell,",
        "true, 192.0.2.1:1, http://192.0.2.1:1, , Mozilla/5.0, en",
        "true, [::1]:1, http://[::1]:1, same-origin, Mozilla/5.0, en",
        "true, backend:1, https://proxy.example, same-origin, Mozilla/5.0, en",
        "false, localhost:1, http://localhost:2, , ,",
        "false, localhost:1, null, , ,",
        "false, localhost:1, , cross-site, ,",
        "false, localhost:1, http://localhost:2, same-site, ,",
        "false, site.example:1, http://site.example:1, , ,",
        "false, 127.0.0.1.example, http://127.0.0.1.example, same-origin, ,",
        "false, site.example:1, , , Mozilla/5.0, en"
    })
    void admitsOnlyProgramsOwnPagesAndTokens(
            boolean admitted, String host, String origin, String site, String agent, String language) {
        Map<String, String> headers = new HashMap<>();
        headers.put("Host", host);
        headers.put("Origin", origin);
        headers.put("Sec-Fetch-Site", site);
        headers.put("User-Agent", agent);
        headers.put("Accept-Language", language);
        Request.Client client = new Request.Client("client", true, false, null);
        Request request = new Request("PUT", "/kv/a", Map.of(), headers::get, new byte[0], Duration.ZERO, client);

        assertThat(BrowserGuard.check(request, Need.WRITE) == null).isEqualTo(admitted);
        assertThat(BrowserGuard.check(request.withToken(new Gate.Token("0", true, true, false)), Need.WRITE))
                .isNull();
    }
}
