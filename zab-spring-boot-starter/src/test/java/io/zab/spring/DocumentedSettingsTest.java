package io.zab.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Launcher;
import io.zab.embedded.internal.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.Yaml;

/** Checks the settings on the Spring Boot and Kubernetes pages, and the metadata for IDEs. */
class DocumentedSettingsTest {
    private static final Pattern YAML = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    @Test
    void firstExampleIsAStandaloneNodeInADevelopmentProfile() throws IOException {
        assertThat(bindExample(0, 2).standalone()).isTrue();
        Object example =
                new Yaml().load(matches(YAML, page("develop/spring-boot.md")).get(0));
        assertThat(at(example, "spring.config.activate.on-profile")).isEqualTo("dev");
    }

    @Test
    void secondExampleSetsExactlyTheThreeRequiredProperties() throws IOException {
        assertThat(bindExample(1, 3).id()).isNull();
    }

    @Test
    void thirdExampleIsAnObserverWithoutAnId() throws IOException {
        assertThat(bindExample(2, 3))
                .extracting(ZabProperties::observer, ZabProperties::id)
                .containsExactly(true, null);
    }

    /** Checks the settings as the first voter would, without looking up the examples' hosts. */
    private static void requireComplete(ZabProperties properties) {
        Values values = NodeOptions.values(properties);
        values.setDefault(Key.ID, "1");
        assertThat(NodeOptions.settings(values, null, null, false).isStandalone())
                .isEqualTo(properties.standalone());
    }

    /** Binds a YAML example, which must be complete with that many properties. */
    private static ZabProperties bindExample(int index, int size) throws IOException {
        byte[] example =
                matches(YAML, page("develop/spring-boot.md")).get(index).getBytes(UTF_8);
        var source = new YamlPropertySourceLoader()
                .load("page", new ByteArrayResource(example))
                .get(0);

        ZabProperties properties = new Binder(ConfigurationPropertySources.from(source))
                .bindOrCreate(
                        "zab", Bindable.of(ZabProperties.class), new NoUnboundElementsBindHandler(BindHandler.DEFAULT));

        requireComplete(properties);
        assertThat((Map<?, ?>) source.getSource()).hasSize(size);
        return properties;
    }

    @Test
    void otherExamplesAreTheSettingsOfTheConsumerApplication() throws IOException {
        List<String> examples = matches(YAML, page("develop/spring-boot.md"));

        assertThat(Path.of("src/test/consumer/billing/src/main/resources/application.yaml"))
                .content(UTF_8)
                .contains(examples.subList(3, examples.size()))
                .contains(matches(YAML, page("reference/spring-boot.md")));
    }

    @Test
    void outboxSettingsAreThoseOfTheConsumerApplication() throws IOException {
        assertThat(page("develop/spring-messages.md"))
                .contains(Files.readString(
                        Path.of("src/test/consumer/outbox/src/main/resources/application.properties")));
    }

    @Test
    void metadataDescribesExactlyThePropertiesThatTheTableLists() throws IOException {
        Object metadata = new Yaml()
                .load(Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json")));
        List<?> properties = (List<?>) at(metadata, "properties");

        assertThat(properties)
                .allSatisfy(property ->
                        assertThat((String) at(property, "description")).endsWith("."));
        assertThat(properties.stream().map(property -> (String) at(property, "name")))
                .filteredOn(name -> name.startsWith("zab."))
                .hasSameElementsAs(Stream.of(Key.values())
                        .filter(key -> key.launchers().contains(Launcher.SPRING))
                        .map(Key::toString)
                        .toList());
    }

    @Test
    void everyPodOfTheManifestGetsValidSettings() throws IOException {
        Object set = at(manifest().get("StatefulSet"), "spec");
        Object container = at(set, "template.spec.containers.0");
        int first = (int) at(set, "ordinals.start");
        List<Integer> ordinals = IntStream.range(first, first + (int) at(set, "replicas"))
                .boxed()
                .toList();
        List<String> peers = ordinals.stream()
                .map(ordinal -> "%d=%s-%d.%s:%s"
                        .formatted(
                                ordinal,
                                at(manifest().get("StatefulSet"), "metadata.name"),
                                ordinal,
                                at(set, "serviceName"),
                                at(container, "ports.1.containerPort")))
                .toList();

        assertThat(first).isPositive();
        for (int ordinal : ordinals) {
            StandardEnvironment environment = environment(container, ordinal);
            ZabProperties properties = Binder.get(environment).bindOrCreate("zab", ZabProperties.class);

            requireComplete(properties);
            VariablesTest.requireApplied(environment);
            assertThat(properties.id()).isEqualTo(String.valueOf(ordinal));
            assertThat(properties.peers()).isEqualTo(peers);
            assertThat(properties.followPeers()).isTrue();
            assertThat(properties.transport().bindHost()).isEqualTo("0.0.0.0");
            assertThat(properties.dataDir()).startsWith(at(container, "volumeMounts.0.mountPath") + "/");
            assertThat(properties.tls().sharedKey()).startsWith(at(container, "volumeMounts.1.mountPath") + "/");
            assertThat(properties.http().tokens()).startsWith(at(container, "volumeMounts.1.mountPath") + "/");
        }
    }

    @Test
    void manifestLetsAllPodsStartAndFindEachOtherBeforeTheyAreReady() {
        Map<Object, Object> manifest = manifest();
        Object set = at(manifest.get("StatefulSet"), "spec");
        Object service = manifest.get("Service");

        assertThat(at(set, "podManagementPolicy")).isEqualTo("Parallel");
        assertThat(at(service, "metadata.name")).isEqualTo(at(set, "serviceName"));
        assertThat(at(service, "spec.clusterIP")).isEqualTo("None");
        assertThat(at(service, "spec.publishNotReadyAddresses")).isEqualTo(true);
        assertThat(List.of(
                        at(service, "spec.selector"),
                        at(set, "selector.matchLabels"),
                        at(manifest.get("PodDisruptionBudget"), "spec.selector.matchLabels")))
                .containsOnly(at(set, "template.metadata.labels"));
        assertThat(at(set, "template.spec.containers.0.volumeMounts.0.name"))
                .isEqualTo(at(set, "volumeClaimTemplates.0.metadata.name"));
    }

    @Test
    void observersOfTheManifestGetValidSettingsAndAreNotSelectedAsVoters() {
        Object voter = at(manifest().get("StatefulSet"), "spec.template");
        Object deployment = at(manifest().get("Deployment"), "spec");
        Object container = at(deployment, "template.spec.containers.0");
        StandardEnvironment environment = environment(container, 0);
        ZabProperties properties = Binder.get(environment).bindOrCreate("zab", ZabProperties.class);
        ZabProperties voters =
                Binder.get(environment(at(voter, "spec.containers.0"), 1)).bindOrCreate("zab", ZabProperties.class);

        requireComplete(properties);
        VariablesTest.requireApplied(environment);
        assertThat(properties.observer()).isTrue();
        assertThat(properties.id()).isNull();
        assertThat(properties.peers()).isEqualTo(voters.peers());
        assertThat(properties.dataDir()).startsWith(at(container, "volumeMounts.0.mountPath") + "/");
        assertThat(properties.tls()).isEqualTo(voters.tls());
        assertThat(properties.http()).isEqualTo(voters.http());
        assertThat(at(container, "volumeMounts")).isEqualTo(at(voter, "spec.containers.0.volumeMounts"));
        assertThat(at(deployment, "template.spec.volumes.0")).isEqualTo(at(voter, "spec.volumes.0"));
        assertThat(at(deployment, "template.spec.volumes.1.name")).isEqualTo(at(container, "volumeMounts.0.name"));
        assertThat(at(deployment, "selector.matchLabels")).isEqualTo(at(deployment, "template.metadata.labels"));
        assertThat(at(deployment, "template.metadata.labels.app")).isNotEqualTo(at(voter, "metadata.labels.app"));
    }

    @Test
    void statelessServiceOfTheManifestGetsValidSettings() {
        Object service = new Yaml().load(page("../deploy/kubernetes/service.yaml"));
        StandardEnvironment environment = environment(at(service, "spec.template.spec.containers.0"), 0);
        ZabProperties properties = Binder.get(environment).bindOrCreate("zab", ZabProperties.class);

        assertThat(Mode.isClient(environment)).isTrue();
        VariablesTest.requireApplied(environment);
        assertThat(properties.tokenFile()).isEqualTo("/zab/billing.token");
        assertThat(properties.tls().ca()).isEqualTo("/zab/api.pem");
    }

    private static StandardEnvironment environment(Object container, int ordinal) {
        Map<String, Object> variables = new HashMap<>();
        for (Object variable : (List<?>) at(container, "env")) {
            Object value = ((Map<?, ?>) variable).get("value");
            if (value == null) {
                assertThat(at(variable, "valueFrom.fieldRef.fieldPath"))
                        .isEqualTo("metadata.labels['apps.kubernetes.io/pod-index']");
                value = String.valueOf(ordinal);
            }
            // Kubernetes accepts only strings here.
            variables.put((String) at(variable, "name"), (String) value);
        }
        return new StandardEnvironment() {
            @Override
            public Map<String, Object> getSystemEnvironment() {
                return variables;
            }

            @Override
            public Map<String, Object> getSystemProperties() {
                return Map.of();
            }
        };
    }

    /** Returns the objects of the manifest by kind. */
    private static Map<Object, Object> manifest() {
        Map<Object, Object> objects = new HashMap<>();
        for (String file : List.of("voters.yaml", "observers.yaml")) {
            new Yaml()
                    .loadAll(page("../deploy/kubernetes/embedded/" + file))
                    .forEach(each -> objects.put(at(each, "kind"), each));
        }
        return objects;
    }

    private static Object at(Object root, String path) {
        Object node = root;
        for (String step : path.split("\\.")) {
            node = node instanceof List<?> list ? list.get(Integer.parseInt(step)) : ((Map<?, ?>) node).get(step);
            assertThat(node).as("%s in %s", path, root).isNotNull();
        }
        return node;
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static String page(String name) {
        return contentOf(Path.of("../docs", name).toFile(), UTF_8);
    }
}
