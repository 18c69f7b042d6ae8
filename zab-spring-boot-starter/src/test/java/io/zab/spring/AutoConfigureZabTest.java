package io.zab.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.embedded.Zab;
import io.zab.recipes.Coordination;
import io.zab.recipes.Recipes;
import io.zab.zookeeper.ZkServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

/** Loads the contexts of the nested classes as Spring's test framework does, through its cache. */
@Tag("integration")
class AutoConfigureZabTest {
    @Configuration
    static class Empty {}

    @Configuration
    @ImportAutoConfiguration(ZabAutoConfiguration.class)
    static class WithZab {}

    @SpringBootTest(classes = Empty.class)
    @AutoConfigureZab
    static class Plain {}

    static class Inheriting extends Plain {}

    static class Sibling extends Plain {}

    @SpringBootTest(
            classes = Empty.class,
            properties = {
                "zab.enabled=false",
                "zab.id=${POD_INDEX}",
                "zab.peers[0]=${FIRST}",
                "zab.peers[1]=${SECOND}",
                "zab.observer=true",
                "zab.dynamicMembership=true",
                "zab.join-only=true",
                "zab.cluster=${CLUSTER}",
                "zab.cluster-id=${CLUSTER_ID}",
                "zab.data-dir=${DATA}",
                "zab.tls.bundle=cluster",
                "zab.transport.bind-port=${PORT_OF_ZAB}",
                "zab.zookeeper.enabled=true",
                "zab.zookeeper.bind-host=${POD_IP}",
                "zab.zookeeper.bind-port=${CLIENT_PORT}",
                "zab.zookeeper.tls.bundle=clients",
                "zab.zookeeper.import-file=${TREE}"
            })
    @AutoConfigureZab
    static class Production {}

    @SpringBootTest(
            classes = WithZab.class,
            properties = {"zab.standalone=true", "zab.zookeeper.enabled=true"})
    static class Laptop {}

    @SpringBootTest(classes = WithZab.class)
    static class Unconfigured {}

    @Test
    void contextWithoutSettingsNamesTheAnnotationOnlyInATest() {
        assertThatThrownBy(() -> zab(load(Unconfigured.class)))
                .rootCause()
                .hasMessageContainingAll("zab.peers", "@AutoConfigureZab");
        Contexts.unconfigured()
                .run(context -> assertThat(context).getFailure().hasMessageNotContaining("@AutoConfigureZab"));
    }

    @Test
    void eachCachedContextHasItsOwnNodeAndDeletesItsDirectory() {
        List<TestContext> tests = List.of(load(Inheriting.class), load(Production.class), load(Laptop.class));
        List<Path> directories = tests.stream()
                .map(test ->
                        Path.of(test.getApplicationContext().getEnvironment().getProperty("zab.data-dir")))
                .toList();
        try {
            assertThat(tests)
                    .map(test -> zab(test).node().admin().clusterId())
                    .doesNotContainNull()
                    .doesNotHaveDuplicates();
            assertThat(zab(load(Sibling.class))).isSameAs(zab(tests.get(0)));
            assertThat(tests.get(0).getApplicationContext().getBeansOfType(ZkServer.class))
                    .isEmpty();
            assertThat(tests.subList(1, 3))
                    .map(test -> test.getApplicationContext()
                            .getBean(ZkServer.class)
                            .address()
                            .orElseThrow())
                    .allMatch(address -> address.getAddress().isLoopbackAddress() && address.getPort() != 2181);
            assertThat(directories)
                    .allSatisfy(directory -> assertThat(directory).isNotEmptyDirectory());
        } finally {
            tests.forEach(test -> test.markApplicationContextDirty(null));
        }
        assertThat(directories).allSatisfy(directory -> assertThat(directory).doesNotExist());
    }

    @Test
    void recipesCanBeInjectedAlthoughTwoBeansImplementThem() {
        var context = load(Production.class).getApplicationContext();

        assertThat(context.getBean(Recipes.class)).isSameAs(context.getBean(Coordination.class));
    }

    private static TestContext load(Class<?> testClass) {
        return new TestContextManager(testClass).getTestContext();
    }

    private static Zab zab(TestContext test) {
        return test.getApplicationContext().getBean(Zab.class);
    }
}
