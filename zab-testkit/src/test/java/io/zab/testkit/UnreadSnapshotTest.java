package io.zab.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Random;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** A simulation treats the bytes that an untyped {@code restore} leaves as a node does. */
class UnreadSnapshotTest {
    private static class IgnoresSnapshot implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.writeLong(7);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            assertThat(in.markSupported()).as("mark, which a node lacks").isFalse();
        }
    }

    private static final class Compressed extends IgnoresSnapshot {
        /** With this size, the trailer crosses the end of the reader's first block. */
        private static final int BYTES = 503;

        @Override
        public Snapshot snapshot() {
            return out -> {
                byte[] noise = new byte[BYTES];
                new Random(1).nextBytes(noise);
                GZIPOutputStream packed = new GZIPOutputStream(out);
                packed.write(noise);
                packed.finish();
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            new DataInputStream(new GZIPInputStream(in)).readFully(new byte[BYTES]);
        }
    }

    @Test
    void unreadBytesFailTheRun() {
        assertThatThrownBy(() -> run(IgnoresSnapshot::new)).hasMessageContaining("IgnoresSnapshot left 8 bytes unread");
    }

    @Test
    void unreadGzipTrailerDoesNotFailTheRun() {
        assertThatCode(() -> run(Compressed::new)).doesNotThrowAnyException();
    }

    private static void run(Supplier<StateMachine> machine) {
        Simulation.builder()
                .peers(3)
                .steps(500)
                .stateMachine(machine)
                .requests(_ -> new byte[1])
                .build()
                .run(3);
    }
}
