package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Since;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Headers with so many or such long entries that a reader keeps them in {@link QueuedAdditions}. */
class LargeHeaderTest {
    private static final int ROWS = 20_000;

    record Row(int id, @Since(2) String name) {}

    record Table(List<Row> rows, @Since(2) List<Row> archive) {}

    record NewRow(int id, @Since(2) String name, @Since(3) int age) {}

    record NewTable(List<NewRow> rows) {}

    private static final Codec<Table> TABLES = Codec.records(Table.class);

    @Test
    void nestedLargeHeadersAreReadWithoutConsumingWhatFollows() throws IOException {
        List<Row> rows = rows(id -> new Row(id, "n".repeat(id == 77 ? 300_000 : id % 7)));
        Table table = new Table(rows, rows);
        ByteOutput out = new ByteOutput(0);
        TABLES.write(table, out.asStream());
        out.write(42);
        var in = new DataInputStream(new ByteArrayInputStream(out.finish()));

        assertThat(EvolvingCodec.forCommands(TABLES).read(in)).isEqualTo(table);
        assertThat(in.readAllBytes()).containsExactly(42);
    }

    @Test
    void unknownComponentIsSkippedInAValueAndRefusedInACommand() throws IOException {
        for (int withAge : List.of(0, ROWS / 2, ROWS - 1)) {
            byte[] bytes = Codec.records(NewTable.class)
                    .encode(new NewTable(rows(id -> new NewRow(id, "n" + id, id == withAge ? 9 : 0))));

            assertThat(TABLES.decode(bytes).rows()).isEqualTo(rows(id -> new Row(id, "n" + id)));
            assertThatThrownBy(() -> EvolvingCodec.forCommands(TABLES).decode(bytes))
                    .hasMessageContaining("Upgrade this node");
        }
    }

    @Test
    void laterOfTwoEntriesForOneComponentIsValid() throws IOException {
        ByteOutput out = new ByteOutput(0);
        Additions.startHeader(2 * ROWS, out);
        for (int entry = 0; entry < 2 * ROWS; entry++) {
            out.writeInt(1 + entry % ROWS);
            out.writeByte(1);
            Codec.bytes().write(Codec.strings().encode(entry < ROWS ? "earlier" : "later"), out);
        }
        out.write(TABLES.encode(new Table(Collections.nCopies(ROWS, new Row(0, "")), List.of())));

        assertThat(EvolvingCodec.forCommands(TABLES).decode(out.finish()).rows())
                .isEqualTo(Collections.nCopies(ROWS, new Row(0, "later")));
    }

    private static <T> List<T> rows(IntFunction<T> row) {
        return IntStream.range(0, ROWS).mapToObj(row).toList();
    }
}
