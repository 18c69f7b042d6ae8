package io.zab.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.zab.Codec;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import io.zab.transport.InMemoryNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
class SettingTest {
    private static Setting<Integer> limit(Coordination zab) {
        return zab.config().setting("limit", TextCodecs.integers(), 10);
    }

    private static void put(Coordination zab, String text) throws Exception {
        zab.config().put("limit", text.getBytes(UTF_8)).get();
    }

    @Test
    @ZabCluster(nodes = 1)
    void followsWritesAndDeletionsWithoutActivatingANewVersion(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Setting<Integer> limit = limit(zab);
        assertThat(limit.get()).isEqualTo(10);

        put(zab, " 100\n");
        assertThat(limit.get()).isEqualTo(100);
        zab.config().delete("limit").get();
        assertThat(limit.get()).isEqualTo(10);
        put(zab, "many");
        assertThat(limit.get()).as("the deleted value does not return").isEqualTo(10);
        assertThat(zab.mount().activeVersion()).isPositive();
    }

    @Test
    @ZabCluster(nodes = 1)
    void warningSaysWhetherTheDefaultIsInUse(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Setting<Integer> limit = limit(zab);
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().startsWith("The setting")) {
                    lines.add(event.getFormattedMessage());
                }
            }
        };
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(Coordination.class);
        logger.addAppender(log);
        Level level = logger.getLevel();
        logger.setLevel(Level.WARN);
        try {
            put(zab, "many");
            assertThat(limit.get()).isEqualTo(10);
            assertThat(lines.take()).contains("uses its default value");

            put(zab, "50");
            put(zab, "more");
            assertThat(limit.get()).isEqualTo(50);
            assertThat(lines.take()).contains("keeps its last good value");
        } finally {
            logger.setLevel(level);
            logger.detachAppender(log);
        }
    }

    @Test
    @ZabCluster(nodes = 1)
    void binaryCodecKeepsItsLastGoodValueIfAnOperatorTypesText(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Setting<Long> limit = zab.config().setting("limit", Codec.longs(), 5L);
        zab.config().as(Codec.longs()).put("limit", 1000L).get();

        for (String text : List.of("10000000", "-1000000", "100000\r\n", " 1000000", "1,000.25", "1.5e+006")) {
            put(zab, text);
            assertThat(limit.get()).as(text).isEqualTo(1000);
            assertThat(limit.error().orElseThrow()).hasMessageContaining("TextCodecs");
        }
    }

    @Test
    @ZabCluster(nodes = 1)
    void checkedBinaryCodecRejectsATypedNumber(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Setting<Long> limit = zab.config().setting("limit", Codec.checked(Codec.longs()), 5L);

        for (String text : List.of("10000000", "1_000_00", "10000.5\n")) {
            put(zab, text);
            assertThat(limit.get()).as(text).isEqualTo(5);
        }
    }

    @Test
    @ZabCluster(nodes = 1)
    void checkedTextCodecReadsNumbersAndWords(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Setting<String> limit = zab.config().setting("limit", Codec.checked(TextCodecs.strings()), "");

        for (String text : List.of("1000", "30000 ms", "disabled")) {
            put(zab, text);
            assertThat(limit.get()).isEqualTo(text);
        }
    }

    record Budget(double amount) {}

    @Test
    @ZabCluster(nodes = 1)
    void binaryValueThatSpellsAWordOrAnAmountIsReadWithItsOwnCodec(TestCluster<Coordination> cluster) throws Exception {
        ConfigStore config = cluster.get(1).config();
        assertReadsBack(config, Codec.records(Budget.class), new Budget(19_376_007.15), new Budget(0));
        for (String text : List.of("disabled", "Disabled", "30000 ms", "0x10FFFF", "10'000.5")) {
            long value = Codec.longs().decode(text.getBytes(UTF_8));
            assertReadsBack(config, Codec.longs(), value, 0L);
            assertReadsBack(config, Codec.checked(Codec.longs()), value, 0L);
        }
    }

    private static <T> void assertReadsBack(ConfigStore config, Codec<T> codec, T value, T fallback) throws Exception {
        config.as(codec).put("value", value).get();

        assertThat(config.as(codec).get("value").get().orElseThrow().value()).isEqualTo(value);
        assertThat(config.setting("value", codec, fallback).get()).isEqualTo(value);
    }

    record Count(int value) {}

    @Test
    @ZabCluster(nodes = 1)
    void privateAddressInAnIntIsNotTakenForText(TestCluster<Coordination> cluster) throws Exception {
        TypedConfig<Count> config = cluster.get(1).config().as(Codec.records(Count.class));
        Count address = new Count(10 << 24 | 10 << 16 | 10 << 8 | 50);

        config.put("address", address).get();

        assertThat(config.get("address").get().orElseThrow().value()).isEqualTo(address);
    }

    @Test
    @ZabCluster(nodes = 1)
    void typedReadFailsIfTextAndBinaryCodecsAreMixed(TestCluster<Coordination> cluster) throws Exception {
        ConfigStore config = cluster.get(1).inNamespace("shop").config();
        config.as(TextCodecs.longs()).put("long", 10_000_000L).get();
        config.as(Codec.strings()).put("name", "shop").get();

        assertThatThrownBy(() -> config.as(Codec.longs()).get("long").get()).hasMessageContaining("TextCodecs");
        assertThatThrownBy(() -> config.as(TextCodecs.strings()).get("name").get())
                .hasMessageContaining("Codec.strings()");
    }

    @Test
    @ZabCluster(nodes = 1)
    void onlyASettingRejectsFourBytesThatSpellANumber(TestCluster<Coordination> cluster) throws Exception {
        ConfigStore config = cluster.get(1).config();
        Codec<Count> codec = Codec.records(Count.class);
        Count spells1000 = new Count(0x31303030);
        config.as(codec).put("count", spells1000).get();

        assertThat(config.get("count").get().orElseThrow().value(codec)).isEqualTo(spells1000);
        assertThat(config.setting("count", codec, new Count(5)).get()).isEqualTo(new Count(5));
    }

    @Test
    @ZabCluster(nodes = 1)
    void binaryValueReadsAlthoughItsBytesArePrintable(TestCluster<Coordination> cluster) throws Exception {
        ConfigStore config = cluster.get(1).config();
        Setting<Long> id = config.setting("id", Codec.longs(), 5L);

        for (long value :
                List.of(0x4142434445464748L, Double.doubleToLongBits(12.2), 0x31L, -1L, 0x2020202020202020L)) {
            config.as(Codec.longs()).put("id", value).get();
            assertThat(id.get()).isEqualTo(value);
        }
    }

    @Test
    @ZabCluster
    void nodeThatHasJustStartedFindsTheLastGoodValue(TestCluster<Coordination> cluster) throws Exception {
        cluster.stop(1);
        put(cluster.get(2), "100");
        put(cluster.get(2), "1OO");

        cluster.start(1);
        Setting<Integer> limit = limit(cluster.get(1));

        assertThat(limit.get()).isEqualTo(100);
        assertThat(limit.error().orElseThrow()).hasMessageContaining("1OO");
        put(cluster.get(1), "200");
        assertThat(limit.error()).isEmpty();
        cluster.stop(1);
        assertThat(limit.get()).isEqualTo(200);
    }

    @Test
    @ZabCluster(nodes = 1)
    void lastGoodValueOutlastsTheHistory(TestCluster<Coordination> cluster) throws Exception {
        Setting<Integer> limit = limit(cluster.get(1));
        put(cluster.get(1), "100");
        assertThat(limit.get()).isEqualTo(100);

        for (int write = 0; write < 15; write++) {
            put(cluster.get(1), "bad");
        }

        assertThat(limit.get()).isEqualTo(100);
    }

    @Test
    @ZabCluster(nodes = 1)
    void listenerGetsEachDifferentGoodValueOfItsKeyEvenIfItThrows(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
        Setting<Integer> limit = limit(zab);
        limit.onChange(value -> {
            seen.add(value);
            if (limit.get() >= value && value == 1) {
                throw new IllegalStateException("a failing listener");
            }
        });
        assertThat(seen.take()).isEqualTo(10);

        for (String text : List.of("1", "bad", "1", "2")) {
            put(zab, text);
        }
        zab.config().put("limit/other", "3".getBytes(UTF_8)).get();
        zab.config().delete("limit").get();

        assertThat(List.of(seen.take(), seen.take(), seen.take())).containsExactly(1, 2, 10);
    }

    @Test
    void failsUntilTheNodeHasCaughtUpAndKeepsAnInterrupt() {
        Coordination zab = Coordination.create();
        Setting<Integer> limit = limit(zab);
        try (ZabNode node = ZabNode.builder()
                .id(1)
                .peers("1=a:1,2=b:1,3=c:1")
                .storage(Storage.inMemory())
                .transport(new InMemoryNetwork().transport())
                .proposeTimeout(Duration.ofMillis(50))
                .mount(zab.mount())
                .start()) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(limit::get).isInstanceOf(NotAppliedException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThatThrownBy(limit::get)
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("\"limit\"");
            assertThatThrownBy(limit::error).isInstanceOf(NotAppliedException.class);
            assertThatThrownBy(limit(zab)::get).isInstanceOf(NotAppliedException.class);
            assertThat(node.status().ready()).isFalse();
        }
        assertThatThrownBy(limit::get).isInstanceOf(NodeClosedException.class);
    }

    @Test
    @Tag("integration")
    void outageGivesTheStoredValueOrFailsButNeverTheDefault() throws Exception {
        try (var cluster = TestCluster.start(3, builder -> {
            Coordination zab = Coordination.create();
            builder.proposeTimeout(Duration.ofSeconds(4)).mount(zab.mount());
            return zab;
        })) {
            put(cluster.get(1), "100");
            cluster.kill(2);
            cluster.kill(3);
            assertThat(limit(cluster.get(1)).get()).isEqualTo(100);

            cluster.kill(1);
            cluster.start(1);
            Setting<Integer> limit = limit(cluster.get(1));
            assertThatThrownBy(limit::get).isInstanceOf(NotAppliedException.class);

            cluster.start(2);
            cluster.awaitReady(1);
            assertThat(limit.get()).isEqualTo(100);
        }
    }

    @Test
    void textCodecsWritePlainTextAndRejectMistakes() throws IOException {
        assertThat(TextCodecs.longs().encode(-5L)).asString(UTF_8).isEqualTo("-5");
        assertThat(TextCodecs.strings().decode(TextCodecs.strings().encode(" é ")))
                .isEqualTo(" é ");
        assertThat(TextCodecs.booleans().decode("TRUE".getBytes(UTF_8))).isTrue();
        assertThat(TextCodecs.doubles().decode("0.25".getBytes(UTF_8))).isEqualTo(0.25);
        assertThat(TextCodecs.durations().decode("PT30S".getBytes(UTF_8))).hasSeconds(30);
        assertThatThrownBy(() -> TextCodecs.booleans().decode("ture".getBytes(UTF_8)))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> TextCodecs.strings().decode(new byte[] {-1})).isInstanceOf(IOException.class);
    }
}
