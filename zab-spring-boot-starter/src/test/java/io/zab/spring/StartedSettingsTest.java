package io.zab.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Starts nodes from the settings in the manual. It moves their addresses and files to this machine, and gives each voter
 * the id that it would find by its host.
 */
@Tag("integration")
@Timeout(300)
class StartedSettingsTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");
    private static final String SPRING = "develop/spring-boot.md";

    private final List<Zab> started = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        started.forEach(Zab::close);
    }

    @Test
    void springPagesObserverJoinsItsVoters() throws Exception {
        String peers = Contexts.peers(3);
        String voters = block(SPRING, "data-dir:");
        createKey("etc/billing/zab.key");
        ApplicationContextRunner observer = application(localize(block(SPRING, "observer:"), peers, 0));

        // Two of the voters run without Spring, so that the test has fewer contexts to start.
        for (int id = 1; id <= 2; id++) {
            Properties settings = new Properties();
            settings.putAll((Map<?, ?>) yaml(localize(voters, peers, id)).getSource());
            start(id, settings);
        }
        application(localize(voters, peers, 3)).withPropertyValues("zab.id=3").run(voter -> {
            voter.getBean(ZabNode.class).awaitReady(Contexts.DEADLINE);
            observer.run(context -> assertServes(context.getBean(Zab.class)));
        });
    }

    @Test
    void springPagesStandaloneNodeServesWithTheQueueBounds() throws Exception {
        application(block(SPRING, "standalone:"))
                .withPropertyValues("zab.data-dir=" + directory)
                .withBean(JsonMapper.class)
                .withPropertyValues(
                        block("develop/spring-messages.md", "zab.queues.").split("\n"))
                .run(context -> {
                    context.getBean(ZabTemplate.class).send("orders", 1042);
                    assertServes(context.getBean(Zab.class));
                });
    }

    @Test
    void embedPagesVariablesFormACluster() throws Exception {
        String peers = Contexts.peers(3);
        createKey("etc/app/zab.key");

        for (int id = 1; id <= 3; id++) {
            start(id, properties(localize(block("develop/embed.md", "ZAB_PEERS="), peers, id)));
        }

        assertServes(started.get(0));
    }

    @Test
    void securePagesSharedKeyStartsANode() throws Exception {
        createKey("etc/zab/cluster.key");

        assertServes(startSoleVoter(block("operate/secure.md", "zab.tls.shared-key=")));
    }

    @Test
    void securePagesCertificatesStartANode() throws Exception {
        TestIdentity identity = TestIdentity.create(directory, 1, 365);
        Path keys = Files.createDirectories(directory.resolve("etc/zab"));
        Files.writeString(keys.resolve("node-1.pem"), identity.certificate());
        Files.writeString(keys.resolve("node-1.key"), identity.key());
        Files.writeString(keys.resolve("ca.pem"), identity.certificate());

        assertServes(startSoleVoter(block("operate/secure.md", "zab.tls.cert=")));
    }

    private Zab startSoleVoter(String tls) throws IOException {
        String rest = "zab.cluster=billing\nzab.peers=1=zab-1:7400\nzab.data-dir=/var/lib/zab\n";
        return start(1, properties(localize(rest + tls, Contexts.peers(1), 1)));
    }

    private Zab start(int id, Properties settings) {
        settings.setProperty("zab.id", String.valueOf(id));
        Zab zab = Zab.start(settings);
        started.add(zab);
        return zab;
    }

    private static void assertServes(Zab zab) throws Exception {
        zab.node().awaitReady(Contexts.DEADLINE);
        assertThat(zab.counter("starts").addAndGet(1).get()).isEqualTo(1);
    }

    private void createKey(String file) throws IOException {
        Files.createDirectories(directory.resolve(file).getParent());
        Tls.createSharedKey(directory.resolve(file));
    }

    /** The nodes share the files in /etc, and each has its own /var. */
    private String localize(String settings, String peers, int id) {
        String root = directory.toString().replace('\\', '/');
        return settings.replaceAll("1=\\S+:7400", peers)
                .replaceAll("(?<=[= ])/var/", root + "/" + id + "/")
                .replaceAll("(?<=[= ])/etc/", root + "/etc/");
    }

    private static ApplicationContextRunner application(String settings) throws IOException {
        var source = yaml(settings);
        return Contexts.unconfigured()
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addLast(source));
    }

    private static PropertySource<?> yaml(String settings) throws IOException {
        return new YamlPropertySourceLoader()
                .load("page", new ByteArrayResource(settings.getBytes(UTF_8)))
                .get(0);
    }

    private static Properties properties(String settings) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(settings));
        return properties;
    }

    /** Returns the first code block of a page that contains the text. */
    static String block(String page, String text) throws IOException {
        return BLOCK.matcher(Files.readString(Path.of("../docs", page)))
                .results()
                .map(match -> match.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }
}
