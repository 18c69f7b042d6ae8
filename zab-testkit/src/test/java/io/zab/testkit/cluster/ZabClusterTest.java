package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.zab.Mount;
import io.zab.StateMachine;
import io.zab.ZabNodeBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

@ZabCluster
class ZabClusterTest {
    @Test
    void constructsAStateMachineForEachOfThreeNodes(TestCluster<Tally> cluster) {
        cluster.node(1).propose(new byte[0]).join();

        assertThat(cluster.ids()).hasSize(3);
        assertThat(cluster.get(1).count).hasValue(1);
        assertThat(cluster.get(1)).isNotSameAs(cluster.get(2));
    }

    @Test
    @ZabCluster(nodes = 1)
    void mountsWhatCreateReturnsAndPrefersTheMethodsAnnotation(TestCluster<Sum> cluster) {
        assertThat(cluster.ids()).hasSize(1);
        assertThat(cluster.get(1).add(5)).isEqualTo(5);
    }

    static Mount<Long, Long, Sum> sum(ZabNodeBuilder builder) {
        return Sum.addTo(builder).mount();
    }

    @Test
    @ZabCluster(nodes = 1, factory = "sum")
    void usesAFactoryForAGenericType(TestCluster<Mount<Long, Long, Sum>> cluster) {
        assertThat(cluster.get(1).propose(5L).join()).isEqualTo(5);
    }

    static String named(int id, ZabNodeBuilder builder) {
        builder.stateMachine(new Tally());
        return "node " + id;
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @ZabCluster(nodes = 2, factory = "named")
    class Lifecycle {
        private final List<TestCluster<String>> clusters = new ArrayList<>();

        @BeforeEach
        void remember(TestCluster<String> cluster) {
            assertThat(clusters).doesNotContain(cluster);
            clusters.add(cluster);
        }

        @RepeatedTest(2)
        void eachTestSharesANewClusterWithItsLifecycleMethods(TestCluster<String> cluster) {
            assertThat(clusters).endsWith(cluster);
            assertThat(cluster.get(2)).isEqualTo("node 2");
        }

        @AfterEach
        void clusterStillRuns(TestCluster<?> cluster) {
            assertThat(cluster.isRunning(1)).isTrue();
        }

        @AfterAll
        void clustersAreClosed() {
            assertThat(clusters).hasSize(2).noneMatch(cluster -> cluster.isRunning(1));
        }
    }

    @Disabled("run by reportsMisuse")
    @ZabCluster(nodes = 1)
    static class Misuse {
        @Test
        void wildcard(TestCluster<?> cluster) {}

        @Test
        void notMountable(TestCluster<String> cluster) {}

        @Test
        void notInstantiable(TestCluster<StateMachine> cluster) {}

        @Test
        @ZabCluster(factory = "absent")
        void missingFactory(TestCluster<Tally> cluster) {}

        @Test
        @ZabCluster(factory = "named")
        void wrongFactoryType(TestCluster<Tally> cluster) {}

        @Test
        void twoTypes(TestCluster<Tally> first, TestCluster<Sum> second) {}
    }

    @Disabled("run by reportsMisuse")
    @ZabCluster
    static class InConstructor {
        InConstructor(TestCluster<Tally> cluster) {}

        @Test
        void neverRuns() {}
    }

    static Stream<Arguments> misuses() {
        return Stream.of(
                arguments(misuse("wildcard"), "Give the parameter a type argument"),
                arguments(misuse("notMountable"), "not a StateMachine and has no mount() method"),
                arguments(misuse("notInstantiable"), "cannot create a io.zab.StateMachine"),
                arguments(misuse("missingFactory"), "factory \"absent\" was not found"),
                arguments(misuse("wrongFactoryType"), "returns java.lang.String"),
                arguments(misuse("twoTypes"), "already has a TestCluster<Tally>"),
                arguments(selectClass(InConstructor.class), "one cluster per test"));
    }

    private static DiscoverySelector misuse(String name) {
        return selectMethod(
                Misuse.class,
                Stream.of(Misuse.class.getDeclaredMethods())
                        .filter(method -> method.getName().equals(name))
                        .findAny()
                        .orElseThrow());
    }

    @ParameterizedTest
    @MethodSource("misuses")
    void reportsMisuse(DiscoverySelector test, String message) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();

        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(test)
                                .configurationParameter("junit.jupiter.conditions.deactivate", "*DisabledCondition")
                                .build(),
                        listener);

        assertThat(listener.getSummary().getFailures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.getException()).hasMessageContaining(message));
    }
}
