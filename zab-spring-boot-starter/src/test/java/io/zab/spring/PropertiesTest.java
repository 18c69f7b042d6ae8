package io.zab.spring;

import static io.zab.spring.Contexts.singleNode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.embedded.Zab;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.NodeSettings;
import io.zab.recipes.CoordinationOptions;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.Transport;
import io.zab.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("integration")
class PropertiesTest {
    @TempDir
    Path directory;

    @Test
    void startWithoutPropertiesListsTheThreeRequiredOnes() {
        assertThat(failureOf(Contexts.unconfigured()).lines())
                .map(line -> line.substring(0, line.indexOf(" is missing")))
                .containsExactly("zab.peers", "zab.data-dir", "zab.tls.shared-key or zab.tls.bundle");
    }

    @ParameterizedTest
    @CsvSource({
        "zab.queues[mail.out].max-bytes,1048576",
        "zab.queues.mail.maxBytes,1048576",
        "zab.disk-reserve,0",
        "zab.recipes.lease,${seconds:60}s",
        "zab.recipes.lease,PT1M"
    })
    void valueWithOnlyOneMeaningIsAccepted(String name, String value) {
        singleNode(directory)
                .withPropertyValues(name + "=" + value)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void sizeIsReadInALocaleWithOtherDigits() {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("fa-IR"));
        try {
            ZabProperties bound = new Binder(new MapConfigurationPropertySource(Map.of("zab.payload-max", "2KB")))
                    .bindOrCreate("zab", ZabProperties.class);
            assertThat(NodeOptions.values(bound).bytes(Key.PAYLOAD_MAX)).contains(2048L);
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zab.enabled=off                      | zab.enabled must be true or false
            zab.id=0                             | zab.id=0 is outside
            zab.id=2                             | zab.id=2 is not in zab.peers
            zab.id=2                             | or use zab.observer=true for a node that does not vote
            zab.id=billing-7f9c                  | zab.id is "billing-7f9c"
            zab.id= zab.peers=1=127.0.0.1:1,2=127.0.0.1:2                      | several entries of zab.peers match
            zab.standalone=true                  | zab.standalone is true, but zab.peers describes a cluster
            zab.standalone=true zab.peers= zab.observer=true                   | but zab.observer describes a cluster
            zab.standalone=true zab.peers= zab.id=2                            | but zab.id describes a cluster
            zab.standalone=true zab.peers= zab.join-only=true                  | but zab.join-only describes a cluster
            zab.standalone=true zab.peers= zab.cluster-id=a                    | but zab.cluster-id describes a cluster
            zab.standalone=true zab.peers= zab.dynamic-membership=true         | but zab.dynamic-membership describes
            zab.standalone=true zab.peers= zab.tls.enabled=true zab.tls.shared-key=a | but zab.tls.shared-key describes
            zab.standalone=true zab.peers= zab.tls.enabled=true zab.tls.bundle=a     | but zab.tls.bundle describes
            zab.id=                              | zab.peers has only the entry
            zab.peers=                           | zab.peers is missing
            zab.observer=true                    | zab.observer=true is set, but zab.id=1 is in zab.peers
            zab.observer=true zab.id= zab.dynamic-membership=false             | but zab.dynamic-membership is false
            2=127.0.0.1:2                        | zab.peers lacks the ids [2]
            zab.peers=localhost:7400             | zab.peers: "localhost:7400"
            zab.peers=${UNDEFINED_PEERS}         | zab.peers
            zab.data-dir=                        | zab.data-dir is missing
            zab.data-dir=${UNDEFINED_DIR}/zab    | zab.data-dir is "${UNDEFINED_DIR}/zab"
            zab.data-dir=~/zab                   | zab.data-dir is "~/zab"
            zab.data-dir=$VOLUME/zab             | zab.data-dir is "$VOLUME/zab"
            zab.data-dir=file:zab                | zab.data-dir is "file:zab"
            zab.cluster=a/b                      | zab.cluster="a/b" is not a valid name
            zab.startup-timeout=-1s              | zab.startup-timeout is
            zab.propose-timeout=0s               | zab.propose-timeout=PT0S must be positive
            zab.payload-max=65MB                 | zab.payload-max is 68157440
            zab.payload-max=4097MB               | zab.payload-max is 4296015872B
            zab.memory-budget=1MB                | zab.memory-budget is 1048576
            zab.segment-size=1KB                 | zab.segment-size is 1024
            zab.disk-reserve=-1B                 | zab.disk-reserve is -1
            zab.timeouts.heartbeat=1ms           | zab.timeouts.heartbeat is 1 ms
            zab.timeouts.follower=10ms           | zab.timeouts.follower is 10 ms
            zab.timeouts.leader=2s               | zab.timeouts.leader is 2000 ms; it must not exceed zab.timeouts.follower
            zab.timeouts.leader=2h               | zab.timeouts: PT2H is out of range
            zab.outstanding-max.requests=5       | zab.outstanding-max.size
            zab.outstanding-max.requests=0 zab.outstanding-max.size=1MB        | zab.outstanding-max.requests is 0
            zab.outstanding-max.size=1KB zab.outstanding-max.requests=1        | zab.outstanding-max.size is 1024
            zab.snapshot-every.log-size=1MB      | zab.snapshot-every.transactions
            zab.snapshot-every.transactions=0 zab.snapshot-every.log-size=1MB  | zab.snapshot-every.transactions is 0
            zab.snapshot-every.log-size=0 zab.snapshot-every.transactions=1    | zab.snapshot-every.log-size is 0
            zab.recipes.lease=0s                 | zab.recipes.lease is invalid
            zab.recipes.lease=10ms               | zab.recipes.lease is 10 ms
            zab.metrics.recipe-names=(other)     | zab.metrics.recipe-names is invalid
            zab.transport.bind-port=70000        | zab.transport.bind-port 70000 is outside
            zab.transport.queue-max=1MB          | zab.transport.queue-max 1048576 is less than 16 MiB
            zab.backup.dir=b zab.backup.interval=3600 | zab.backup.interval is "3600". Add a unit
            zab.recipes.lease=${seconds} seconds=30   | zab.recipes.lease is "30". Add a unit
            zab.diskReserve=200                  | zab.disk-reserve is "200". Add a unit
            zab.template.buffer-max=64           | zab.template.buffer-max is "64". Add a unit
            zab.zookeeper.enabled=false zab.zookeeper.reap-interval=60 | zab.zookeeper.reap-interval is "60". Add a unit
            \uFEFF=zab.namespace=billing         | byte order mark
            zab.transport.threads=0              | zab.transport.threads is invalid
            zab.tls.bundle=a zab.tls.shared-key=b zab.tls.enabled=true         | zab.tls.bundle are both set
            zab.tls.bundle=absent zab.tls.enabled=true                         | zab.tls.bundle is "absent"
            zab.tls.shared-key=absent.pem zab.tls.enabled=true                 | zab.tls.shared-key
            zab.tls.shared-key= zab.tls.enabled=true                           | zab.tls.shared-key
            """)
    void wrongValueFailsTheStartAndNamesTheProperty(String properties, String expected) {
        assertThat(failureOf(singleNode(directory).withPropertyValues(properties.split(" "))))
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"zab.id,one", "zab.data-directory,x", "zab.tls.sharedkeys,x", "zab.timeouts,1s", "zab.enabled,maybe"})
    void unknownOrUnconvertiblePropertyFailsTheStartAndIsNamed(String name, String value) {
        singleNode(directory)
                .withPropertyValues(name + "=" + value)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(name));
    }

    @Test
    void voterWithoutAnIdFindsItsEntry() {
        Contexts.node(1, "7=127.0.0.1:1,8=203.0.113.8:1", directory)
                // Nothing is sent to these addresses.
                .withBean(Transport.class, () -> new InMemoryNetwork().transport(7))
                .withPropertyValues("zab.id=")
                .run(context -> assertThat(
                                context.getBean(ZabNode.class).status().id().value())
                        .isEqualTo(7));
    }

    @Test
    void standaloneNodeIsReadyAtOnceAndKeepsItsData() {
        for (long expected : new long[] {1, 2}) {
            Contexts.standalone(directory).run(context -> {
                assertThat(context.getBean(ZabNode.class).health().ready().ok()).isTrue();
                var counter = context.getBean(Zab.class).counter("starts");
                counter.addAndGet(1).get();
                assertThat(counter.get().get()).isEqualTo(expected);
            });
        }
    }

    @Test
    void dataDirectoryThatIsAFileNamesTheProperty() throws IOException {
        Files.createFile(directory.resolve("node-1"));

        assertThat(failureOf(singleNode(directory))).startsWith("zab.data-dir cannot be used");
    }

    @Test
    void higherPayloadLimitRaisesThatOfAnExistingCluster() {
        var runner = singleNode(directory).withPropertyValues("zab.startup-timeout=1m");
        runner.run(context -> assertThat(context).hasNotFailed());

        runner.withPropertyValues("zab.payload-max=2MB", "zab.bootstrap-wait=0s")
                .run(context -> assertThat(context).hasNotFailed());

        runner.run(context ->
                assertThat(context.getBean(ZabNode.class).payloadBytesMax()).isEqualTo(2 << 20));
    }

    @Test
    void addressThatCannotBeBoundNamesThePropertyThatChoseIt() {
        // No machine has this address, which is reserved for documentation.
        assertThat(failureOf(Contexts.node(1, "1=192.0.2.1:7400", directory)))
                .contains("cannot listen on", "zab.peers");
        assertThat(failureOf(singleNode(directory).withPropertyValues("zab.transport.bind-host=192.0.2.1")))
                .contains("cannot listen on", "zab.transport.bind-host");
    }

    @Test
    void keysAreNotSilentlyIgnoredBesideATransportBean() {
        var runner = singleNode(directory)
                .withPropertyValues("zab.tls.enabled=true", "zab.tls.shared-key=key.pem")
                .withBean(Transport.class, NettyTransport::plaintext);

        assertThat(failureOf(runner)).startsWith("zab.tls.shared-key cannot apply");
    }

    @Test
    void everyNodePropertyReachesItsOption() {
        ZabProperties properties = bind("""
                zab.id=2
                zab.peers[0]=1=a:1
                zab.peers[1]=2=b:2
                zab.observer=true
                zab.dynamic-membership=true
                zab.follow-peers=true
                zab.data-dir=data
                zab.cluster=billing
                zab.priority=3
                zab.tls.enabled=false
                zab.propose-timeout=4s
                zab.payload-max=5KB
                zab.memory-budget=60MB
                zab.wait-for-room=true
                zab.segment-size=7MB
                zab.disk-reserve=8MB
                zab.timeouts.follower=9s
                zab.timeouts.leader=8s
                zab.outstanding-max.requests=10
                zab.outstanding-max.size=11MB
                zab.snapshot-every.transactions=12
                zab.snapshot-every.log-size=13MB
                zab.recipes.lease=30s
                zab.recipes.release-on-disconnect=true
                """);

        NodeSettings settings = NodeOptions.settings(NodeOptions.values(properties), null, null, false);
        assertThat(settings.builder())
                .usingRecursiveComparison()
                .ignoringFields("options.settingNames")
                .isEqualTo(ZabNode.builder()
                        .id(2)
                        .peers("1=a:1,2=b:2")
                        .observer()
                        .dynamicMembership()
                        .followPeers()
                        .scratchDir(Path.of(System.getProperty("java.io.tmpdir")))
                        .dataDir(Path.of("data"))
                        .cluster("billing")
                        .priority(3)
                        .proposeTimeout(Duration.ofSeconds(4))
                        .payloadBytesMax(5 << 10)
                        .memoryBudget(60 << 20)
                        .waitForRoom(true)
                        .segmentBytes(7 << 20)
                        .diskReserve(8 << 20)
                        .timeouts(new Timeouts(
                                Timeouts.defaults().heartbeat(), Duration.ofSeconds(9), Duration.ofSeconds(8)))
                        .outstandingMax(10, 11 << 20)
                        .snapshotEvery(12, 13 << 20));
        assertThat(settings.recipes())
                .usingRecursiveComparison()
                .isEqualTo(CoordinationOptions.defaults()
                        .lease(Duration.ofSeconds(30))
                        .releaseOnDisconnect(true));
    }

    @Test
    void keyBehindAByteOrderMarkIsBound() {
        assertThat(bind("\uFEFFzab.cluster=orders").cluster()).isEqualTo("orders");
        assertThat(bind("\u00EF\u00BB\u00BFzab.cluster=orders").cluster()).isEqualTo("orders");
    }

    private static ZabProperties bind(String lines) {
        Map<String, String> values = new HashMap<>();
        lines.lines().map(line -> line.split("=", 2)).forEach(pair -> values.put(pair[0], pair[1]));
        return new Binder(List.of(new MapConfigurationPropertySource(values))).bindOrCreate("zab", ZabProperties.class);
    }

    /** Returns the description that Spring Boot prints for the failed start. */
    static String failureOf(ApplicationContextRunner runner) {
        StringBuilder description = new StringBuilder();
        runner.run(context -> {
            assertThat(context).hasFailed();
            var analysis = new PropertyFailureAnalyzer().analyze(context.getStartupFailure());
            assertThat(analysis)
                    .as("the analysis of %s", context.getStartupFailure())
                    .isNotNull();
            description.append(analysis.getDescription());
        });
        return description.toString();
    }

    @Test
    void emptyBindHostListensOnLoopbackInsteadOfThePeerAddress() {
        String peer = Contexts.peers(1);
        int port = Integer.parseInt(peer.substring(peer.lastIndexOf(':') + 1));
        Contexts.node(1, "1=127.0.0.2:" + port, directory)
                .withPropertyValues("zab.transport.bind-host=")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThatThrownBy(() -> new ServerSocket(port, 1, InetAddress.getByName("localhost")).close())
                            .isInstanceOf(BindException.class);
                });
    }

    @Test
    void zeroNeedsNoUnit() {
        Contexts.standalone(directory)
                .withPropertyValues("zab.startup-timeout=0", "zab.disk-reserve=0", "zab.segment-size=7MB")
                .run(context -> assertThat(context).hasNotFailed());
    }
}
