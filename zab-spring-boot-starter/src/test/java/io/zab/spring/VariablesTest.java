package io.zab.spring;

import static io.zab.spring.Contexts.singleNode;
import static io.zab.spring.Contexts.standalone;
import static io.zab.spring.PropertiesTest.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.embedded.TestServer;
import io.zab.embedded.Zab;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

@Tag("integration")
class VariablesTest {
    @TempDir
    Path directory;

    /** Names in upper case become environment variables, and the others system properties. */
    private static ApplicationContextRunner with(ApplicationContextRunner runner, String pairs) {
        Map<String, Object> variables = new HashMap<>();
        Map<String, Object> properties = new HashMap<>();
        for (String pair : pairs.split(" +", -1)) {
            String[] parts = pair.split("=", 2);
            (pair.startsWith("ZAB") ? variables : properties).put(parts[0], parts[1]);
        }
        return runner.withInitializer(context -> {
            var sources = context.getEnvironment().getPropertySources();
            sources.replace("systemEnvironment", new SystemEnvironmentPropertySource("systemEnvironment", variables));
            sources.replace("systemProperties", new MapPropertySource("systemProperties", properties));
        });
    }

    static void requireApplied(ConfigurableEnvironment environment) {
        Values values = new Values(Launcher.SPRING);
        Variables.check(environment, values);
        values.requireValid();
    }

    private static String linksOfServices() {
        String link = "%1$s_SERVICE_HOST=192.0.2.1 %1$s_SERVICE_PORT=7500 %1$s_SERVICE_PORT_HTTP=80 %1$s_NAME=/web/zab"
                + " %1$s_PORT=tcp://192.0.2.1:7500 %1$s_PORT_7500_TCP=tcp://192.0.2.1:7500 %1$s_PORT_7500_TCP_PORT=7500"
                + " %1$s_ENV_LANG=C";
        String services = "ZAB ZAB_QUEUES ZAB_QUEUES_ORDERS ZAB_PEERS ZAB_PEERS_0 ZAB_PEERS_1 ZAB_SERVERS ZAB_SERVERS_1"
                + " ZAB_HTTP ZAB_BACKUP ZAB_ZOOKEEPER ZAB_TRANSPORT_BIND";
        return String.join(
                " ", List.of(services.split(" ")).stream().map(link::formatted).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZAB_BACKUPDIR=secret                  | Did you mean ZAB_BACKUP_DIR?
            ZAB_NAME_SPACE=secret                 | Did you mean ZAB_NAMESPACE?
            ZAB_LEASE=secret                      | Did you mean ZAB_RECIPES_LEASE?
            ZAB_CLSUTER=secret                    | Did you mean ZAB_CLUSTER?
            ZAB_NAMESPACE=a ZAB_NAME_SPACE=secret | ZAB_NAME_SPACE is not a setting
            ZAB_JOIN_ONLY=false ZAB_JOINONLY=true | zab.join-only is set twice
            ZAB_CLIENT_ADDRESS=secret             | zab.client.address works only in
            zab.recipe.lease=secret               | Did you mean zab.recipes.lease?
            zab.backupDir=secret                  | Did you mean zab.backup.dir?
            """)
    void nameThatIsNotAppliedFailsTheStart(String pairs, String message) {
        assertThat(failureOf(with(standalone(directory), pairs)))
                .contains(message)
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZAB_CLUSTER_NAME             | Did you mean ZAB_CLUSTER?
            zab.cluster.name             | Did you mean zab.cluster?
            ZAB_BACKUP_DIRECTORY         | Did you mean ZAB_BACKUP_DIR?
            ZAB_ID_1                     | Did you mean ZAB_ID?
            ZAB_QUEUES_ORDERS_MAX_SIZE   | is not a setting
            ZAB_ZOOKEEPER_SASL_USERS_EVE | is not a setting
            ZAB_BACKUP_PATH              | Did you mean ZAB_BACKUP_DIR or
            ZAB_JOIN                     | Did you mean ZAB_JOIN_ONLY?
            """)
    void nameThatExtendsAKeyOrIsInAGroupIsIgnoredWithAWarning(String name, String message) {
        Logger logger = (Logger) LoggerFactory.getLogger(Zab.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        Level level = logger.getLevel();
        logger.setLevel(Level.WARN);
        try {
            with(standalone(directory), name + "=secret ZAB_LOG_LEVEL=WARN")
                    .run(context -> assertThat(context).hasSingleBean(Zab.class));
        } finally {
            logger.setLevel(level);
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.startsWith("Ignoring"))
                .singleElement()
                .asString()
                .contains(name, message)
                .doesNotContain("secret");
    }

    @Test
    void namesThatAreNotNearAKeyAreIgnored() {
        String pairs =
                "ZAB_LOG_LEVEL=WARN ZAB_PORT=7400 ZAB_IP=a ZAB_UID=1 ZAB_USERS=a ZAB_IDLE_TIMEOUT=1s ZAB_HOME=/opt"
                        + " ZAB_NAME=a ZAB_DATA=a ZAB_KEY=a ZAB_VERSION=1 ZAB_HTTP_PORT=80 ZAB_LEADER=a zab.log.level=WARN";

        with(standalone(directory), pairs).run(context -> assertThat(context).hasSingleBean(Zab.class));
    }

    @Test
    void nameThatIsNearAKeyIsAcceptedIfAPropertyUsesIt() {
        var node = standalone(directory)
                .withPropertyValues("zab.cluster=${ZAB_CLUSTER_NAME}", "own=${ZAB_LEASE:1s}", "other=${zab.backupDir}");

        with(node, "ZAB_CLUSTER_NAME=orders ZAB_LEASE=2s zab.backupDir=a")
                .run(context -> assertThat(
                                context.getBean(Zab.class).node().status().cluster())
                        .isEqualTo("orders"));
    }

    @Test
    void placeholderOfTheCorrectNameDoesNotExcuseAMisspeltOne() {
        var node = standalone(directory).withPropertyValues("zab.backup.dir=${ZAB_BACKUP_DIR:}");

        assertThat(failureOf(with(node, "ZAB_BACKUPDIR=a"))).contains("ZAB_BACKUPDIR");
    }

    @Test
    void namesThatAreAppliedOverriddenOrEmptyAreAccepted() {
        String pairs = "ZAB_NAMESPACE=billing ZAB_DATADIR=overridden ZAB_PEERS_0_=1=a:1 ZAB_PEERS_1=2=b:1 ZAB_PRIORITY="
                + " ZAB_JOIN_ONLY=false ZAB_JOINONLY=false ZAB_BACKUPDIR= ZAB_CLIENT_ADDRESS= ZAB_JAVA_OPTS=-Xmx1g"
                + " ZAB_SNAPSHOT_EVERY_LOG_SIZE=4MB ZAB_SNAPSHOTEVERY_TRANSACTIONS=900"
                + " ZABBIX=a ZAB_METRICS_RECIPE_NAMES_0=orders"
                + " ZAB_QUEUES_ORDERS_MAX_BYTES=1MB ZAB_QUEUES_MAIL_OUT_MAX_KEYS=7 ZAB_ZOOKEEPER_ENABLED=false"
                + " ZAB_ZOOKEEPER_SASLUSERS_BOB=secret zab.payloadMax=2MB zab.queues[a.b].max-messages=3";

        with(singleNode(directory).withPropertyValues("zab.queues.mail-out.max-messages=5"), pairs)
                .run(context -> {
                    ZabProperties properties = context.getBean(ZabProperties.class);
                    assertThat(properties.namespace()).isEqualTo("billing");
                    assertThat(properties.metrics().recipeNames()).containsExactly("orders");
                    assertThat(properties.queues()).containsOnlyKeys("orders", "mail-out", "a.b");
                    assertThat(properties.queues().get("mail-out").maxKeys()).isEqualTo(7);
                });
    }

    @Test
    void everySuggestedSpellingIsAccepted() {
        for (Key key : Key.values()) {
            if (key.launchers().contains(Launcher.SPRING) && key != Key.QUEUES && key != Key.ZK_SASL_USERS) {
                String name = key.toString().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
                MockEnvironment environment = new MockEnvironment();
                environment
                        .getPropertySources()
                        .addLast(new SystemEnvironmentPropertySource("systemEnvironment", Map.of(name, "0")));

                assertThatCode(() -> requireApplied(environment)).as(name).doesNotThrowAnyException();
            }
        }
    }

    static class Tenant {
        @Value("${ZAB_REGION}")
        String region;

        final String name;

        Tenant(@Value("${ZAB_TENANT:none}") String name) {
            this.name = name;
        }
    }

    @Test
    void namesThatPlaceholdersUseAreAccepted() {
        var node = standalone(directory)
                .withUserConfiguration(Tenant.class)
                .withPropertyValues(
                        "zab.namespace=${ZAB_TEAM}-${unset:${zab.our-stage}}-${zab.zone:a}", "own=${ZAB_OWN}");

        with(node, "ZAB_TEAM=pay ZAB_OURSTAGE=test zab.zone=b ZAB_OWN=a ZAB_REGION=eu ZAB_TENANT=acme")
                .withInitializer(context -> ConfigurationPropertySources.attach(context.getEnvironment()))
                .run(context -> {
                    assertThat(context.getBean(Zab.class).fullName("lock")).startsWith("pay-test-b");
                    assertThat(context.getBean(Tenant.class).region).isEqualTo("eu");
                    assertThat(context.getBean(Tenant.class).name).isEqualTo("acme");
                });
    }

    @Test
    void nodeStartsBesideServicesWhoseNamesResembleProperties() {
        String peer = Contexts.peers(1);
        var node = Contexts.unconfigured()
                .withPropertyValues("zab.id=1", "zab.data-dir=" + directory, "zab.tls.enabled=false")
                .withPropertyValues("zab.queues.mail.max-keys=3", "zab.namespace=n${ZAB_SERVICE_PORT}");

        with(node, linksOfServices() + " ZAB_PEERS_0=" + peer + " ZAB_QUEUES_ORDERS_MAX_KEYS=7")
                .run(context -> {
                    ZabProperties properties = context.getBean(ZabProperties.class);
                    assertThat(properties.peers()).containsExactly(peer);
                    assertThat(properties.queues()).containsOnlyKeys("mail", "orders");
                    assertThat(properties.namespace()).isEqualTo("n7500");
                    assertThat(properties.zookeeper()).isNull();
                });
    }

    @Test
    void servicesDoNotHideTheListOfAPropertiesFile() {
        String peer = Contexts.peers(1);
        Map<String, Object> file = Map.of("zab.peers[0]", peer);
        var node = Contexts.unconfigured()
                .withPropertyValues("zab.id=1", "zab.data-dir=" + directory, "zab.tls.enabled=false")
                .withInitializer(context ->
                        context.getEnvironment().getPropertySources().addLast(new MapPropertySource("file", file)));

        with(node, linksOfServices())
                .run(context ->
                        assertThat(context.getBean(ZabProperties.class).peers()).containsExactly(peer));
    }

    @ParameterizedTest
    @CsvSource({"ZAB_SERVERS_2=a:1", "ZAB_QUEUES_ORDERS_MAX_KEYS=many", "ZAB_SNAPSHOT_EVERY_LOG_SIZE=big"})
    void servicesHideNoInvalidValue(String pair) {
        with(standalone(directory), linksOfServices() + " " + pair)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("Failed to bind"));
    }

    @Test
    void clientStartsBesideServicesButNotWithAMisspeltVariable() throws Exception {
        try (TestServer server = TestServer.start()) {
            var client = Contexts.client(server, "billing");

            with(client, linksOfServices()).run(context -> assertThat(context).hasSingleBean(Zab.class));
            assertThat(failureOf(with(client, "ZAB_TOKENFILES=a"))).contains("Did you mean ZAB_TOKEN_FILE?");
        }
    }
}
