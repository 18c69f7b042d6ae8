package io.zab.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkTestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.RetryPolicy;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;

/** Runs the Java and YAML examples of docs/develop/zookeeper.md. */
@Tag("integration")
class ZookeeperPageTest {
    @TempDir
    Path directory;

    @Test
    void mountRunsBesideTheRecipes() throws Exception {
        int port = 0;
        ZkServer zookeeper = ZkServer.builder().bind("127.0.0.1", port).build();
        Zab zab = Zab.standalone(directory, node -> node.mount(zookeeper.mount()));

        try (zab) {
            assertServes(zookeeper);
            assertThat(zab.counter("invoices").addAndGet(1).get()).isEqualTo(1);
        }
        assertThat(zookeeper.status().serving()).isFalse();
    }

    @Test
    void onePropertyIsEnoughInSpringBoot() throws Exception {
        Matcher yaml = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/develop/zookeeper.md")));
        assertThat(yaml.find()).isTrue();
        var example = new YamlPropertySourceLoader()
                .load("page", new ByteArrayResource(yaml.group(1).getBytes(UTF_8)))
                .get(0);

        Contexts.standalone(directory)
                .withPropertyValues("zab.zookeeper.bind-port=0")
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addLast(example))
                .run(context -> assertServes(context.getBean(ZkServer.class)));
    }

    @Test
    void serverForTestsKeepsItsTreeAcrossARestart() throws Exception {
        RetryPolicy retry = new RetryNTimes(100, 100);
        try (ZkTestServer server = new ZkTestServer();
                CuratorFramework client = CuratorFrameworkFactory.newClient(server.getConnectString(), retry)) {
            client.start();
            client.create().forPath("/orders");
            server.restart();
            assertThat(client.checkExists().forPath("/orders")).isNotNull();
        }
    }

    private static void assertServes(ZkServer server) throws Exception {
        try (CuratorFramework client =
                ZookeeperTest.connect(server.address().orElseThrow().getPort())) {
            assertThat(client.getChildren().forPath("/")).containsExactly("zookeeper");
        }
    }
}
