package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Role;
import io.zab.Since;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamedValueTest {
    private static final UUID MARKER = new UUID(0xf57a61629c41d3e8L, 0x6b07be52c4198fadL);

    record Leaf(
            String text,
            Role role,
            @Since(2) String note,
            @Since(3) byte flags) {}

    record Branch(Set<Leaf> keys, @Since(2) List<Leaf> leaves) {}

    record Tree(
            UUID id, Map<Leaf, Branch> branches, @Since(2) List<Branch> more) {}

    record Rotating(List<Leaf> leaves) {
        @Override
        public List<Leaf> leaves() {
            Collections.rotate(leaves, 1);
            return leaves;
        }
    }

    record Stamped(long at, List<Leaf> leaves) {
        private static final AtomicLong CLOCK = new AtomicLong();

        @Override
        public long at() {
            return CLOCK.incrementAndGet();
        }
    }

    record Archive(int id, @Since(2) List<Rotating> parts) {}

    record Live(List<Leaf> leaves) {}

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Test
    void bytesEqualThoseOfEncodeWithAnyLimit() throws IOException {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            Tree tree = tree(random, seed % 4 > 0);
            byte[] expected = Codec.records(Tree.class).encode(tree);
            for (int limit : List.of(BoundedOutput.LEAST_LIMIT, 200 + random.nextInt(5_000), 1 << 20)) {
                written.reset();
                write(Tree.class, tree, limit);
                assertThat(written.toByteArray())
                        .as("seed %d, limit %d", seed, limit)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void smallValueWithAHeaderTakesOneCall() throws IOException {
        List<Integer> calls = new ArrayList<>();
        Codec<Leaf> codec = Codec.records(Leaf.class);
        codec.write(leaf("a", "b"), new DataOutputStream(written) {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                calls.add(length);
            }
        });

        assertThat(calls).containsExactly(codec.encode(leaf("a", "b")).length);
    }

    @Test
    void equalKeysInDifferentRunsAreRefused() {
        Set<Leaf> keys = Collections.newSetFromMap(new IdentityHashMap<>());
        Stream.of("a", "b", "a").forEach(text -> keys.add(leaf(text, "n".repeat(2_000))));

        assertThatThrownBy(() -> write(Branch.class, new Branch(keys, List.of()), 1_000))
                .hasMessage("a set has two keys with the same content");
    }

    @Test
    void nothingIsWrittenOfALargeValueWhoseEndCannotBeEncoded() {
        Branch branch = new Branch(Set.of(), List.of(leaf("a".repeat(50_000), "b"), leaf("", "\ud83d")));

        assertThatThrownBy(() -> write(Branch.class, branch, 1_000)).hasMessageContaining("unpaired surrogate");
        assertThat(written.size()).isZero();
    }

    @Test
    void valueThatDiffersInEachPassIsWritten() throws IOException {
        List<Leaf> leaves = List.of(leaf("a".repeat(50_000), "of a"), leaf("b", ""));
        write(Stamped.class, new Stamped(0, leaves), 1_000);

        assertThat(Codec.records(Stamped.class).decode(written.toByteArray()).leaves)
                .isEqualTo(leaves);
    }

    @Test
    void addedComponentThatDiffersInEachPassIsWritten() throws IOException {
        List<Leaf> leaves = List.of(leaf("a".repeat(50_000), "of a"), leaf("b", ""));
        write(Archive.class, new Archive(1, List.of(new Rotating(new ArrayList<>(leaves)))), 1_000);

        assertThat(Codec.records(Archive.class)
                        .decode(written.toByteArray())
                        .parts
                        .get(0)
                        .leaves)
                .containsExactlyInAnyOrderElementsOf(leaves);
    }

    @Test
    void changeAfterTheFirstByteFailsOnlyOneWrite() throws IOException {
        List<Leaf> leaves = List.of(leaf("a".repeat(50_000), "n".repeat(50_000)), leaf("b", ""));
        Live value = new Live(new ArrayList<>(leaves));
        Codec<Live> layout = ((EvolvingCodec<Live>) Codec.records(Live.class)).layout();
        DataOutputStream changing = new DataOutputStream(written) {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
                if (StreamedValueTest.this.written.size() == 0) {
                    value.leaves.set(1, leaf(value.leaves.get(1).text + "b", ""));
                }
                super.write(bytes, offset, length);
            }
        };
        assertThatThrownBy(() -> StreamedValue.write(layout, value, changing, 1_000))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("changed while it was written");
        written.reset();
        byte[] expected = Codec.records(Live.class).encode(value);

        StreamedValue.write(layout, value, changing, 1_000);

        assertThat(written.toByteArray()).isEqualTo(expected);
    }

    @Test
    void unchangingValueIsNotEncodedInMemory() throws IOException {
        List<Leaf> leaves = Collections.nCopies(1_000, leaf("a".repeat(100), "b"));
        List<Integer> calls = new ArrayList<>();
        DataOutputStream out = new DataOutputStream(written) {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                calls.add(length);
            }
        };
        Codec<Branch> layout = ((EvolvingCodec<Branch>) Codec.records(Branch.class)).layout();
        StreamedValue.write(layout, new Branch(Set.copyOf(leaves), leaves), out, 1_000);

        assertThat(calls).hasSizeGreaterThan(1);
    }

    @Test
    void valueWithEmptyAdditionsMayChangeBetweenPasses() throws IOException {
        List<Leaf> leaves = List.of(leaf("a".repeat(50_000), ""), leaf("b", ""));
        write(Rotating.class, new Rotating(new ArrayList<>(leaves)), 1_000);

        assertThat(Codec.records(Rotating.class).decode(written.toByteArray()).leaves)
                .containsExactlyInAnyOrderElementsOf(leaves);
    }

    private <T> void write(Class<T> type, T value, int limit) throws IOException {
        // A spare buffer from an earlier value may exceed the limit.
        var _ = ByteOutput.borrowBuffer();
        StreamedValue.write(
                ((EvolvingCodec<T>) Codec.records(type)).layout(), value, new DataOutputStream(written), limit);
    }

    private static Leaf leaf(String text, String note) {
        return new Leaf(text, Role.values()[0], note, (byte) 0);
    }

    private static Tree tree(Random random, boolean filled) {
        Supplier<Leaf> leaf = () -> filled && random.nextBoolean()
                ? new Leaf(text(random), Role.values()[1], text(random), (byte) (0xf5 * random.nextInt(3)))
                : leaf(text(random), "");
        Supplier<Branch> branch =
                () -> new Branch(Set.copyOf(some(random, leaf)), filled ? some(random, leaf) : List.of());
        return new Tree(
                random.nextBoolean() ? MARKER : new UUID(0, 0),
                some(random, branch).stream()
                        .collect(Collectors.toMap(_ -> leaf.get(), each -> each, (first, _) -> first)),
                filled ? some(random, branch) : List.of());
    }

    private static <T> List<T> some(Random random, Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(5)).toList();
    }

    private static String text(Random random) {
        return "a".repeat(random.nextInt(1 << random.nextInt(16))) + (random.nextInt(3) == 0 ? "é" : "");
    }
}
