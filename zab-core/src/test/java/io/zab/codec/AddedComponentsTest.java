package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Since;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AddedComponentsTest {
    record Line1(String item) {}

    record Order1(Line1 first, List<Line1> lines, Map<Line1, Line1> swaps, int total) {}

    record Line2(String item, @Since(2) int count) {}

    record Order2(Line2 first, List<Line2> lines, Map<Line2, Line2> swaps, int total) {}

    record Line3(String item, @Since(2) int count, @Since(3) String note) {}

    record Order3(
            Line3 first,
            List<Line3> lines,
            Map<Line3, Line3> swaps,
            int total,
            @Since(3) Set<Line3> gifts) {}

    private static final String MARKER = "f57a61629c41d3e86b07be52c4198fad";
    private static final Codec<Order1> V1 = Codec.records(Order1.class);
    private static final Codec<Order2> V2 = Codec.records(Order2.class);
    private static final Codec<Order3> V3 = Codec.records(Order3.class);

    private static final Order1 OLDEST = new Order1(
            new Line1("a"), List.of(new Line1("b"), new Line1("c")), Map.of(new Line1("d"), new Line1("e")), 7);
    private static final Order3 NEWEST = new Order3(
            new Line3("a", 1, ""),
            List.of(new Line3("b", 0, "note"), new Line3("c", 3, "")),
            Map.of(new Line3("d", 4, ""), new Line3("e", 5, "")),
            7,
            Set.of(new Line3("f", 6, ""), new Line3("f", 0, "")));

    private static Order2 middle(int a, int c, int d, int e) {
        return new Order2(
                new Line2("a", a),
                List.of(new Line2("b", 0), new Line2("c", c)),
                Map.of(new Line2("d", d), new Line2("e", e)),
                7);
    }

    @Test
    void olderBytesGiveEmptyComponentsAtEveryDepth() throws IOException {
        assertThat(V2.decode(V1.encode(OLDEST))).isEqualTo(middle(0, 0, 0, 0));

        Order3 order = V3.decode(V2.encode(middle(1, 3, 4, 5)));
        assertThat(order.lines()).containsExactly(new Line3("b", 0, ""), new Line3("c", 3, ""));
        assertThat(order.gifts()).isEmpty();
    }

    @Test
    void valueWithOnlyEmptyAdditionsKeepsItsOldBytesAndVersion() throws IOException {
        assertThat(V2.encode(middle(0, 0, 0, 0))).isEqualTo(V1.encode(OLDEST));
        assertThat(V2.since(middle(0, 0, 0, 0))).isEqualTo(1);
        assertThat(V2.since(middle(0, 0, 1, 0))).isEqualTo(2);
        assertThat(V3.since(NEWEST)).isEqualTo(3);
    }

    @Test
    void eachReaderGetsTheComponentsThatItKnows() throws IOException {
        byte[] bytes = V3.encode(NEWEST);

        assertThat(V3.decode(bytes)).isEqualTo(NEWEST);
        assertThat(V2.decode(bytes)).isEqualTo(middle(1, 3, 4, 5));
        assertThat(V1.decode(bytes)).isEqualTo(OLDEST);
    }

    @Test
    void codecForCommandsRefusesComponentsThatItLacks() throws IOException {
        byte[] bytes = V3.encode(NEWEST);

        assertThat(EvolvingCodec.forCommands(V3).decode(bytes)).isEqualTo(NEWEST);
        assertThatThrownBy(() -> EvolvingCodec.forCommands(V2).decode(bytes)).hasMessageContaining("Upgrade this node");
        assertThatThrownBy(() -> EvolvingCodec.forCommands(V1).decode(bytes)).hasMessageContaining("Upgrade this node");
    }

    @Test
    void oldAndNewValuesCanFollowEachOtherInAStream() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        V1.write(OLDEST, out);
        V2.write(middle(1, 3, 4, 5), out);
        V1.write(OLDEST, out);

        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        assertThat(List.of(V2.read(in), V2.read(in), V2.read(in)))
                .containsExactly(middle(0, 0, 0, 0), middle(1, 3, 4, 5), middle(0, 0, 0, 0));
        assertThat(in.available()).isZero();
    }

    @Test
    void additionHasTheDocumentedBytes() throws IOException {
        assertThat(HexFormat.of().formatHex(Codec.records(Line2.class).encode(new Line2("a", 5))))
                .isEqualTo(MARKER + "00000001" + "00000000" + "01" + "0000000400000005" + "0000000161");
    }

    record Id1(UUID id) {}

    record Id2(UUID id, @Since(2) Optional<Instant> created) {}

    @Test
    void valueThatEqualsTheMarkerSurvivesInBothDirections() throws IOException {
        Codec<Id1> before = Codec.records(Id1.class);
        Codec<Id2> after = Codec.records(Id2.class);
        byte[] bytes = HexFormat.of().parseHex(MARKER);
        Id1 old = before.decode(bytes);
        Id2 current = new Id2(old.id(), Optional.empty());

        assertThat(before.encode(old)).isEqualTo(bytes);
        assertThat(after.decode(bytes)).isEqualTo(current);
        assertThat(after.decode(after.encode(current))).isEqualTo(current);
        assertThat(before.decode(after.encode(current))).isEqualTo(old);
    }

    @Test
    void truncatedOrExtendedBytesAreRejected() throws IOException {
        byte[] bytes = V3.encode(NEWEST);
        for (int length = 0; length <= bytes.length + 1; length++) {
            byte[] changed = Arrays.copyOf(bytes, length);
            if (length != bytes.length) {
                assertThatThrownBy(() -> V3.decode(changed)).isInstanceOf(IOException.class);
                assertThatThrownBy(() -> V1.decode(changed)).isInstanceOf(IOException.class);
            }
        }
    }

    record InTheMiddle(@Since(2) int added, int original) {}

    record WithoutEmptyValue(int original, @Since(2) UUID added) {}

    record InFirstVersion(int original, @Since(1) int added) {}

    record Unmarked(String item, int count) {}

    @Test
    void mistakesAreReportedWithTheirRemedy() {
        assertThatThrownBy(() -> Codec.records(InTheMiddle.class)).hasMessageContainingAll(".original", "at the end");
        assertThatThrownBy(() -> Codec.records(WithoutEmptyValue.class))
                .hasMessageContainingAll(".added", "Optional<UUID>");
        assertThatThrownBy(() -> Codec.records(InFirstVersion.class)).hasMessageContainingAll(".added", "at least 2");
        assertThatThrownBy(() -> Codec.records(Unmarked.class)
                        .decode(Codec.records(Line1.class).encode(new Line1("a"))))
                .hasMessageContaining("@Since");
    }
}
