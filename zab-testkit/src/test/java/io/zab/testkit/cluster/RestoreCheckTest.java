package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class RestoreCheckTest {
    enum Variant {
        KEEPS_ORDER,
        NEEDS_NO_ORDER,
        NEEDS_NO_ORDER_BESIDE_A_HASH_TABLE,
        RANDOM_RESULT,
        WRITES_A_LOST_ORDER,
        LOSES_ORDER,
        LOSES_ORDER_SILENTLY,
        UNMODIFIABLE,
        READS_A_NEW_FIELD
    }

    /** Adds a name, or removes the oldest one if the command is empty. */
    private static final class Guests implements TypedStateMachine<String, String> {
        final Variant variant;
        Set<String> names = new LinkedHashSet<>();

        /** The strings collide, so their order is that of their insertion. */
        Set<String> table = new HashSet<>(List.of("Aa", "BB"));

        Guests(Variant variant) {
            this.variant = variant;
        }

        @Override
        public String apply(String name, Transaction transaction) {
            if (!name.isEmpty()) {
                names.add(name);
                return variant == Variant.RANDOM_RESULT ? UUID.randomUUID().toString() : "";
            }
            String first = switch (variant) {
                case NEEDS_NO_ORDER, NEEDS_NO_ORDER_BESIDE_A_HASH_TABLE, WRITES_A_LOST_ORDER -> Collections.min(names);
                default -> names.iterator().next();
            };
            names.remove(first);
            return variant == Variant.LOSES_ORDER_SILENTLY ? "" : first;
        }

        @Override
        public Snapshot snapshot() {
            boolean inOrder = Set.of(Variant.KEEPS_ORDER, Variant.RANDOM_RESULT, Variant.WRITES_A_LOST_ORDER)
                    .contains(variant);
            String view = String.join(",", table) + ";" + String.join(",", inOrder ? names : new TreeSet<>(names));
            return out -> out.writeUTF(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            String[] parts = in.readUTF().split(";", -1);
            if (variant == Variant.NEEDS_NO_ORDER_BESIDE_A_HASH_TABLE) {
                table = new HashSet<>(List.of("BB", "Aa"));
            }
            List<String> read = new ArrayList<>(List.of(parts[1].split(",", -1)));
            read.remove("");
            names = switch (variant) {
                case KEEPS_ORDER, RANDOM_RESULT -> new LinkedHashSet<>(read);
                case UNMODIFIABLE -> Set.copyOf(read);
                case READS_A_NEW_FIELD -> Set.of(in.readUTF());
                default -> new LinkedHashSet<>(new TreeSet<>(read));
            };
        }
    }

    private static TestCluster<Mount<String, String, Guests>> start(Variant variant) {
        var cluster = TestCluster.start(1, builder -> {
            var mount = Mount.of(1, "guests", 1, Codec.strings(), new Guests(variant));
            builder.mount(mount);
            return mount;
        });
        List.of("zoe", "max", "", "ada")
                .forEach(name -> cluster.get(1).propose(name).join());
        return cluster;
    }

    @ParameterizedTest
    @EnumSource(names = {"KEEPS_ORDER", "NEEDS_NO_ORDER", "NEEDS_NO_ORDER_BESIDE_A_HASH_TABLE", "RANDOM_RESULT"})
    void acceptsAStateThatARestoreDoesNotChange(Variant variant) {
        try (var cluster = start(variant)) {
            assertThatCode(cluster::assertStateSurvivesRestore).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "LOSES_ORDER, returned \"max\" instead of \"zoe\"",
        "LOSES_ORDER_SILENTLY, give another state after a restore: this.names",
        "UNMODIFIABLE, threw java.lang.UnsupportedOperationException",
        "READS_A_NEW_FIELD, older than a new field"
    })
    void findsARestoredStateThatBehavesDifferently(Variant variant, String message) {
        try (var cluster = start(variant)) {
            assertThatThrownBy(cluster::assertStateSurvivesRestore)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("\"guests\"", message);
        }
    }

    @Test
    void onlyWarnsOfALostOrderThatNoCommandUses() {
        Logger logger = (Logger) LoggerFactory.getLogger(TestCluster.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        try (var cluster = start(Variant.WRITES_A_LOST_ORDER)) {
            cluster.assertStateSurvivesRestore();
        } finally {
            logger.detachAppender(events);
        }

        assertThat(events.list)
                .filteredOn(event -> event.getFormattedMessage().contains("the order of this.names"))
                .hasSize(1);
    }

    @Test
    void restartedNodeNamesTheMountThatReadsPastItsSnapshot() {
        try (var cluster = start(Variant.READS_A_NEW_FIELD)) {
            assertThatThrownBy(() -> restartFromSnapshot(cluster))
                    .hasMessageContainingAll("\"guests\"", "older than a new field");
        }
    }

    /** Like {@link Guests}, but the codec restores the order of arrival, because the keys are zxids. */
    private static final class Tickets implements TypedStateMachine<String, String> {
        record State(Map<Long, String> names) {}

        private static final Codec<State> STATE = Codec.records(State.class);

        private Map<Long, String> names = new LinkedHashMap<>();

        @Override
        public String apply(String name, Transaction transaction) {
            if (name.isEmpty()) {
                return names.remove(names.keySet().iterator().next());
            }
            names.put(transaction.zxid().value(), name);
            return name;
        }

        @Override
        public Snapshot snapshot() {
            State view = new State(new LinkedHashMap<>(names));
            return out -> STATE.write(view, out);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            names = new LinkedHashMap<>(STATE.read(in).names());
        }
    }

    @Test
    void acceptsAStateThatReliesOnRisingZxids() {
        try (var cluster = TestCluster.start(1, builder -> {
            var mount = Mount.of(1, "tickets", 1, Codec.strings(), new Tickets());
            builder.mount(mount);
            return mount;
        })) {
            List.of("zoe", "max", "", "ada")
                    .forEach(name -> cluster.get(1).propose(name).join());

            assertThatCode(cluster::assertStateSurvivesRestore).doesNotThrowAnyException();
        }
    }

    private static final class UnfinishedGzip implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> new GZIPOutputStream(out).write(1);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            new GZIPInputStream(in).readAllBytes();
        }
    }

    @Test
    void assertionAndRestartedNodeExplainAnUnfinishedGzipStream() {
        try (var cluster = TestCluster.start(1, UnfinishedGzip::new)) {
            cluster.node(1).propose(new byte[1]).join();

            assertThatThrownBy(cluster::assertStateSurvivesRestore)
                    .hasMessageContainingAll("UnfinishedGzip", "did not finish");
            assertThatThrownBy(() -> restartFromSnapshot(cluster))
                    .hasMessageContainingAll("UnfinishedGzip", "did not finish");
        }
    }

    private static void restartFromSnapshot(TestCluster<?> cluster) {
        cluster.node(1).admin().takeSnapshot(Duration.ofSeconds(30)).join();
        cluster.restart(1);
        cluster.awaitReady(1);
    }

    private static final class Statistics implements LongSupplier {
        private transient long calls;

        @Override
        public long getAsLong() {
            return ++calls;
        }
    }

    @SuppressWarnings("serial")
    private static final class CountingList extends ArrayList<String> implements LongSupplier {
        private transient long calls;

        @Override
        public long getAsLong() {
            return ++calls;
        }
    }

    private record Measured(List<LongSupplier> helpers) implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[] {(byte) helpers.get(0).getAsLong()};
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.writeByte(0);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.readByte();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acceptsAResultFromATransientFieldOfAHelper(boolean collection) {
        try (var cluster =
                TestCluster.start(1, () -> new Measured(List.of(collection ? new CountingList() : new Statistics())))) {
            cluster.node(1).propose(new byte[1]).join();

            assertThatCode(cluster::assertStateSurvivesRestore).doesNotThrowAnyException();
        }
    }
}
