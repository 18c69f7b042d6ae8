package io.zab.http;

import io.zab.http.internal.page.Browser;
import io.zab.http.internal.page.OperatorVisit;
import io.zab.recipes.Coordination;
import io.zab.testkit.transport.FreePorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

/** Uses the page of a Spring Boot service in a browser. */
@Tag("integration")
class SpringPageTest {
    private static final String TOKEN = "operator-0123456789";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Service {}

    @Test
    void operatorAddsASettingThatTheServiceReads(@TempDir Path directory) throws Exception {
        int port = FreePorts.ports(1).getFirst();
        Path tokens = Files.writeString(directory.resolve("tokens"), TOKEN + " read,write");
        try (Browser browser = new Browser();
                var service = SpringApplication.run(
                        Service.class,
                        "--zab.standalone=true",
                        "--zab.data-dir=" + directory.resolve("data"),
                        "--zab.http.address=" + port,
                        "--zab.http.tokens=" + tokens)) {
            browser.open(URI.create("http://127.0.0.1:" + port + "/"));

            OperatorVisit.addSetting(browser, TOKEN, service.getBean(Coordination.class));
        }
    }
}
