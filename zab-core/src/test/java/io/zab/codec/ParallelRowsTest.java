package io.zab.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Since;
import io.zab.storage.BufferedOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ParallelRowsTest {
    private static final int LIMIT = 1_000;
    private static final Codec<Row> CODEC = Codec.records(Row.class);
    private static final Codec<Row> LAYOUT = ((EvolvingCodec<Row>) CODEC).layout();

    record Row(List<String> texts, @Since(2) String note) {}

    enum Other {
        SMALL,
        LARGE,
        ARRAY
    }

    @ParameterizedTest
    @CsvSource({"true, SMALL", "true, LARGE", "true, ARRAY", "false, SMALL", "false, LARGE", "false, ARRAY"})
    void rowOfAnotherThreadWaitsForTheEndOfALargeValue(boolean snapshot, Other kind) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = snapshot ? new BufferedOutput(bytes) : new DataOutputStream(bytes);
        Row other = new Row(Collections.nCopies(kind == Other.LARGE ? 20_000 : 1, "other"), "second");
        FutureTask<Void> write = new FutureTask<>(() -> {
            if (kind == Other.ARRAY) {
                out.write(CODEC.encode(other));
            } else {
                StreamedValue.write(LAYOUT, other, out, LIMIT);
            }
            return null;
        });
        Thread writer = new Thread(write);
        List<String> texts = new AbstractList<>() {
            @Override
            public int size() {
                return 100_000;
            }

            @Override
            public String get(int index) {
                if (out.size() > 0 && writer.getState() == Thread.State.NEW) {
                    startAndAwaitBlockedOrEnded(writer);
                }
                return "text";
            }
        };

        StreamedValue.write(LAYOUT, new Row(texts, "first"), out, LIMIT);
        write.get();
        out.flush();

        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        assertThat(CODEC.read(in)).isEqualTo(new Row(texts, "first"));
        assertThat(CODEC.read(in)).isEqualTo(other);
    }

    /** The test's timeout interrupts the wait. */
    private static void startAndAwaitBlockedOrEnded(Thread thread) {
        thread.start();
        while (thread.isAlive()
                && thread.getState() != Thread.State.BLOCKED
                && !Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }
}
