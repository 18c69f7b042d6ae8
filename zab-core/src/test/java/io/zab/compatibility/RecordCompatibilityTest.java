package io.zab.compatibility;

import static io.zab.compatibility.RecordFixture.DEADLINE;
import static io.zab.compatibility.RecordFixture.valueOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Replicated;
import io.zab.compatibility.RecordFixture.First;
import io.zab.compatibility.RecordFixture.Node;
import io.zab.compatibility.RecordFixture.Shop;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the logs, snapshots and backups that released versions wrote with {@link RecordFixtureWriter}. */
@Timeout(120)
class RecordCompatibilityTest {
    /** Ahead of the clock, so that the restore does not wait. */
    private static final long EPOCH_ABOVE = 1L << 27;

    @TempDir
    private Path root;

    static List<Path> releases() throws IOException {
        try (Stream<Path> folders = Files.list(Path.of("../compatibility/record"))) {
            return folders.sorted().toList();
        }
    }

    static Stream<Path> logsAndSnapshots() throws IOException {
        return releases().stream()
                .flatMap(release -> Stream.of(release.resolve("log.zip"), release.resolve("snapshot.zip")));
    }

    @ParameterizedTest
    @MethodSource("logsAndSnapshots")
    void eachNodeHasEveryEntryAndCanChangeIt(Path fixture) throws Exception {
        Archives.unzip(fixture, root);

        try (RecordFixture cluster = new RecordFixture(root)) {
            List<Node<Shop>> nodes = cluster.startAll(Shop.class);
            for (Node<Shop> node : nodes) {
                assertThat(node.node().status().quarantine()).isNull();
                assertHasEveryEntry(node, 2);
            }
            assertEntriesCanChange(nodes.getFirst().types());
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void restoredBackupHasEveryEntry(Path release) throws Exception {
        Archives.unzip(release.resolve("backup.zip"), root);
        Path backup = root.resolve(RecordFixture.BACKUP);

        try (RecordFixture cluster = new RecordFixture(root)) {
            Backups.restore(backup, cluster.dataDir(1), RecordFixture.CLUSTER, 1, Backups.verify(backup), EPOCH_ABOVE);
            Node<Shop> node = cluster.start(1, Shop.class, "1=a:7400");
            node.node().awaitReady(DEADLINE);

            assertHasEveryEntry(node, 2);
            assertEntriesCanChange(node.types());
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void loadedBackupHasEveryEntry(Path release) throws Exception {
        Archives.unzip(release.resolve("backup.zip"), root);
        Replicated<RecordTypes> types = RecordFixture.types();
        Replicated<Shop> shop = RecordFixture.shop(Shop.class);

        Backups.load(root.resolve(RecordFixture.BACKUP), types.mount());
        Backups.load(root.resolve(RecordFixture.BACKUP), shop.mount());

        assertSameEntries(types.readLocal().get(), RecordTypes.entries());
        assertSameEntries(shop.readLocal().get(), RecordFixture.shopAfter(2));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void rolloutGoesOnFromASnapshotWithAnInactiveVersion(Path release) throws Exception {
        Archives.unzip(release.resolve("inactive-version.zip"), root);

        try (RecordFixture cluster = new RecordFixture(root)) {
            cluster.start(1, First.Shop.class);
            cluster.start(2, First.Shop.class);
            Node<Shop> canary = cluster.start(3, Shop.class);
            canary.node().awaitReady(DEADLINE);
            assertHasEveryEntry(canary, 1);

            cluster.start(1, Shop.class).node().awaitReady(DEADLINE);
            cluster.start(2, Shop.class).node().awaitReady(DEADLINE);
            assertThat(canary.shop().update(all -> all.banned().add("eve")).get())
                    .isTrue();
        }
    }

    private static void assertHasEveryEntry(Node<Shop> node, int version) throws Exception {
        assertSameEntries(node.types().read().get(), RecordTypes.entries());
        assertSameEntries(node.shop().read().get(), RecordFixture.shopAfter(version));
        assertThat(node.shop().mount().activeVersion()).isEqualTo(version);
    }

    /** Compares the entries that a scan gives, and looks each key up, which needs today's encoding to give the stored bytes. */
    private static <S extends Record> void assertSameEntries(S actual, S expected) {
        for (RecordComponent component : expected.getClass().getRecordComponents()) {
            Object stored = valueOf(component, actual);
            Object written = valueOf(component, expected);
            List<String> lines = describeEach(written);
            if (component.getType() == Map.class || component.getType() == Set.class) {
                assertThat(describeEach(stored)).as(component.getName()).containsExactlyInAnyOrderElementsOf(lines);
            } else {
                assertThat(describeEach(stored)).as(component.getName()).isEqualTo(lines);
            }
            if (written instanceof Map<?, ?> map) {
                map.forEach((key, value) -> assertThat(describe(((Map<?, ?>) stored).get(key)))
                        .as("%s.get(%s)", component.getName(), describe(key))
                        .isEqualTo(describe(value)));
            } else {
                assertThat(((Set<?>) stored).containsAll((Set<?>) written))
                        .as("%s contains %s", component.getName(), written)
                        .isTrue();
            }
        }
    }

    /** Checks that the collections in a value keep their kind of order, and that a stored key can be removed. */
    private static void assertEntriesCanChange(Replicated<RecordTypes> types) throws Exception {
        types.execute(all -> {
                    RecordTypes.Bag bag = all.bags().get("full");
                    List.of(bag.inserted(), bag.sorted(), bag.descending()).forEach(set -> set.add("b"));
                    List.of(bag.insertedCounts(), bag.sortedCounts()).forEach(map -> map.put("b", 9));
                })
                .get();
        RecordTypes.Bag bag = types.read().get().bags().get("full");
        assertThat(bag.inserted()).containsExactly("m", "z", "a", "b");
        assertThat(bag.sorted()).containsExactly("a", "b", "m", "z");
        assertThat(bag.descending()).containsExactly("z", "m", "b", "a");
        assertThat(bag.insertedCounts().keySet()).containsExactly("m", "z", "a", "b");
        assertThat(bag.sortedCounts().keySet()).containsExactly("a", "b", "m", "z");

        for (RecordComponent component : RecordTypes.class.getRecordComponents()) {
            types.execute(all -> {
                        Collection<?> keys = keysOf(valueOf(component, all));
                        List.copyOf(keys).forEach(keys::remove);
                    })
                    .get();
            assertThat(keysOf(valueOf(component, types.read().get())))
                    .as(component.getName())
                    .isEmpty();
        }
    }

    private static Collection<?> keysOf(Object component) {
        return component instanceof Map<?, ?> map ? map.keySet() : (Set<?>) component;
    }

    private static List<String> describeEach(Object collection) {
        Collection<?> elements = collection instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) collection;
        return elements.stream().map(RecordCompatibilityTest::describe).toList();
    }

    /** Unlike {@code equals}, this shows the order of a set or map, and the content of an array. */
    private static String describe(Object value) {
        return switch (value) {
            case null -> "absent";
            case byte[] bytes -> Arrays.toString(bytes);
            case Map.Entry<?, ?> entry -> describe(entry.getKey()) + "=" + describe(entry.getValue());
            case Map<?, ?> _, Collection<?> _ -> describeEach(value).toString();
            case Optional<?> optional ->
                optional.map(RecordCompatibilityTest::describe).toString();
            case Record record ->
                record.getClass().getSimpleName()
                        + Stream.of(record.getClass().getRecordComponents())
                                .map(component -> describe(valueOf(component, record)))
                                .toList();
            default -> value.getClass().getSimpleName() + " " + value;
        };
    }
}
