package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.zab.Codec;
import io.zab.Since;
import io.zab.Tag;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CodecLayoutTest {
    enum Size {
        SMALL,
        LARGE
    }

    record Item(Size size, @Since(2) String note) {}

    sealed interface Command {}

    @Tag(1)
    record Move(String from, String to, Long amount) implements Command {}

    @Tag(value = 2, since = 2)
    record Pack(Map<String, List<Item>> items, @Since(3) Optional<Instant> due) implements Command {}

    record Wide(
            byte[] raw,
            ZoneId zone,
            BigDecimal price,
            Set<Item> items,
            Command last,
            @Since(2) List<Item> more) {}

    private static final String TEXT = """
            value: sealed Command
              tag 1: record Move
                from: String
                to: String
                amount: long
              tag 2: record Pack since 2
                items: Map
                  key: String
                  value: List
                    element: record Item
                      size: enum Size
                        LARGE: constant
                        SMALL: constant
                      note since 2: String
                due since 3: Optional
                  element: Instant
            """;

    private static CodecLayout layoutOf(Class<?> type) {
        return CodecLayout.of(Codec.records(type)).orElseThrow();
    }

    /** A slash stands for a line break, with the indentation that follows it. */
    private static CodecLayout edited(String old, String replacement) {
        assertThat(TEXT).contains(old.replace('/', '\n'));
        return CodecLayout.parse(TEXT.replace(old.replace('/', '\n'), replacement.replace('/', '\n')));
    }

    @Test
    void textIsStableAndParsesToAnEqualLayout() {
        assertThat(layoutOf(Command.class)).hasToString(TEXT);
        assertThat(CodecLayout.parse("# comment\r\n" + TEXT.replace("\n", "\r\n")))
                .isEqualTo(layoutOf(Command.class));
        assertThat(CodecLayout.of(Codec.longs())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "value", "value: List", "value: Money", "a: int\nb: int", "a: record A\n   b: int"})
    void malformedTextIsRejected(String text) {
        assertThatThrownBy(() -> CodecLayout.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            record Move     | record Transfer
            record Move     | record Pack
            from: String    | payer: String
            sealed Command  | sealed Request
            amount: long    | amount: long/    fee since 4: int
            amount: long    | cents: long/    amount since 4: double
            element: Instant| element: Instant/  tag 3: record Stop since 4
            """)
    void renamesAndMarkedAdditionsAreSafe(String old, String replacement) {
        assertThat(edited(old, replacement).unsafeChangesSince(layoutOf(Command.class)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            from: String/    to: | to: String/    from:               | true  | Move.from moved from position 1 to 2
            from: String     | from: String/    via: String           | true  | Move.to moved from position 2 to 3
            /    amount: long| ''                                     | true  | Move.amount was removed
            amount: long     | amount: double                         | true  | Move.amount changed from long to double
            key: String      | key: UUID                              | true  | The key of Pack.items changed
            amount: long     | amount: long/    at: Instant           | true  | @Since(4) Optional<Instant> at
            amount: long     | amount since 4: long                   | true  | Move.amount gained @Since
            note since 2     | note                                   | true  | Item.note lost its annotation
            amount: long     | amount: long/    fee since 3: int      | false | @Since(4) int fee
            note since 2     | note since 3                           | false | Restore @Since(2)
            /          note since 2: String | ''                      | false | Item.note was removed
            Pack since 2     | Pack                                   | false | Restore since = 2
            tag 2:           | tag 5:                                 | false | Pack with tag 2 was removed
            element: Instant | element: Instant/  tag 3: record Stop  | false | @Tag(value = 3, since = 4)
            LARGE            | HUGE                                   | false | Size.LARGE was removed or renamed
            LARGE: constant  | LARGE: constant/            XL: constant | false | Size.XL was added
            """)
    void unsafeChangeIsNamed(String old, String replacement, boolean misread, String message) {
        CodecLayout changed = edited(old, replacement);

        assertThat(changed.unsafeChangesSince(layoutOf(Command.class))).anyMatch(change -> change.contains(message));
        assertThat(changed.misreadingsOf(layoutOf(Command.class))).hasSize(misread ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"Request, Request", "Item, OtherItem"})
    void recordThatBecameASealedInterfaceIsAdvisedToCarryTheNewRecords(String name, String advised) {
        CodecLayout sealed = CodecLayout.parse("value: sealed " + name + "\n  tag 1: record Stop");

        assertThat(sealed.misreadingsOf(layoutOf(Item.class)))
                .singleElement()
                .asString()
                .contains("Restore the record Item", "@Since(3) Optional<" + advised + "> other");
    }

    @ParameterizedTest
    @CsvSource({"A B C, B A C, 2", "A A B, A B A, 2", "A A B, A A A, 0", "A B C, A A A, 0"})
    void nameTakesATagOnlyIfItLeftAnother(String before, String now, int misreadings) {
        assertThat(withVariants(now).misreadingsOf(withVariants(before)))
                .hasSize(misreadings)
                .allMatch(change -> change.contains(" took tag "));
    }

    private static CodecLayout withVariants(String names) {
        return CodecLayout.parse("value: sealed S\n  tag 1: record %s\n  tag 2: record %s\n  tag 3: record %s"
                .formatted((Object[]) names.split(" ", -1)));
    }

    @Test
    void layoutReadsExactlyTheBytesThatItsCodecReads() throws IOException {
        Codec<Wide> codec = EvolvingCodec.forCommands(Codec.records(Wide.class));
        CodecLayout layout = CodecLayout.parse(layoutOf(Wide.class).toString());
        List<Item> items = List.of(new Item(Size.SMALL, ""), new Item(Size.LARGE, "glass"));
        Command pack = new Pack(Map.of("a", items, "b", List.of()), Optional.of(Instant.EPOCH));
        Random random = new Random(1);
        for (Wide value : List.of(
                new Wide(new byte[2], ZoneId.of("UTC"), BigDecimal.TEN, Set.copyOf(items), pack, items),
                new Wide(new byte[0], ZoneId.of("UTC"), BigDecimal.ONE, Set.of(), new Move("a", "b", 1L), List.of()))) {
            byte[] intact = codec.encode(value);
            assertThat(layout.whyUnreadable(intact)).isEmpty();
            for (int i = 0; i < 500; i++) {
                byte[] bytes = Arrays.copyOf(intact, intact.length + (i % 10 == 0 ? random.nextInt(5) - 2 : 0));
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(3));
                assertThat(layout.whyUnreadable(bytes).isPresent())
                        .as("variant %d", i)
                        .isEqualTo(catchThrowable(() -> codec.decode(bytes)) != null);
            }
        }
    }
}
