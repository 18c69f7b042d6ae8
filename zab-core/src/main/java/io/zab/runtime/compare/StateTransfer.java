package io.zab.runtime.compare;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.control.Note;
import io.zab.protocol.control.Note.Transfer.Step;
import io.zab.storage.ViewOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Streams a state between two nodes in notes. The receiver asks for each chunk, and repeats the request because the sender may start
 * later. A request lets the sender run ahead by a window of chunks. A lost chunk fails the transfer. A node takes part in one transfer at a time.
 */
public final class StateTransfer {
    static final String NO_STATE = " sent no state: ";

    /** A note holds less than 64 KiB. */
    private static final int CHUNK_BYTES = 63 << 10;

    /** A link queues 64 notes, and drops further ones. */
    static final int WINDOW_MAX = 56;

    /** Notes overtake heartbeats, so the window shrinks once its chunks wait this long in the link's queues. */
    private static final long QUEUEING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long REPEAT_MILLIS = 200;
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Received(PeerId from, Note.Transfer note) {}

    private final BlockingQueue<Received> inbox = new ArrayBlockingQueue<>(4 * WINDOW_MAX);
    private final BiPredicate<PeerId, Note.Transfer> sender;

    /** The sender returns false if the peer has no link that carries notes. */
    public StateTransfer(BiPredicate<PeerId, Note.Transfer> sender) {
        this.sender = sender;
    }

    public void onNote(PeerId from, Note.Transfer note) {
        var _ = inbox.offer(new Received(from, note));
    }

    /** One end of a transfer. The sender writes to it, and the receiver calls {@link #next}. */
    final class Channel extends OutputStream {
        private final PeerId peer;
        private final long position;
        private final ViewOutput.Check cancel;

        /** The next chunk to send or to return. */
        private int index;

        // The receiver's.
        private final Map<Integer, Note.Transfer> arrived = new HashMap<>();

        // The sender's.
        private final ByteBuffer unsent = ByteBuffer.allocate(CHUNK_BYTES);
        private final long[] sentAt = new long[WINDOW_MAX];
        private int requested = -1;
        private int window = 1;
        private long roundTripMin = Long.MAX_VALUE;

        Channel(PeerId peer, Zxid position, ViewOutput.Check cancel) {
            this.peer = peer;
            this.position = position.value();
            this.cancel = cancel;
        }

        /** Returns the next chunk, or null once the sender has confirmed that the state is complete. */
        byte @Nullable [] next() throws IOException {
            long silentAt = System.nanoTime() + SILENCE_NANOS;
            pull();
            while (!arrived.containsKey(index)) {
                Note.Transfer next = poll(silentAt);
                if (next == null) {
                    pull();
                } else if (next.step() != Step.PULL && next.index() >= index && next.index() <= index + WINDOW_MAX) {
                    arrived.put(next.index(), next);
                }
            }
            Note.Transfer note = Objects.requireNonNull(arrived.remove(index++));
            byte[] bytes = new byte[note.bytes().remaining()];
            note.bytes().get(bytes);
            if (note.step() == Step.FAILED) {
                throw new IOException("node " + peer + NO_STATE + new String(bytes, StandardCharsets.UTF_8));
            }
            return note.step() == Step.END ? null : bytes;
        }

        private void pull() throws IOException {
            cancel.run();
            if (!send(Step.PULL, ByteBuffer.wrap(new byte[] {WINDOW_MAX}))) {
                throw new IOException("it has no link to node " + peer + " that carries notes");
            }
        }

        /** Sends a chunk of its own, as the receiver expects for the format. */
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
            sendUnsent();
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int count = Math.min(length - done, unsent.remaining());
                unsent.put(bytes, offset + done, count);
                done += count;
                if (!unsent.hasRemaining()) {
                    sendUnsent();
                }
            }
        }

        private void sendUnsent() throws IOException {
            if (unsent.position() > 0) {
                reply(Step.CHUNK, ByteBuffer.wrap(Arrays.copyOf(unsent.array(), unsent.position())));
                unsent.clear();
            }
        }

        void finish() throws IOException {
            sendUnsent();
            reply(Step.END, ByteBuffer.allocate(0));
        }

        /** Does not wait for a request, so the apply thread may call it. */
        void abort(String reason) {
            send(Step.FAILED, StandardCharsets.UTF_8.encode(reason.substring(0, Math.min(reason.length(), 1000))));
        }

        private void reply(Step step, ByteBuffer bytes) throws IOException {
            long silentAt = System.nanoTime() + SILENCE_NANOS;
            while (index >= requested + window) {
                Note.Transfer next = poll(silentAt);
                if (next != null && next.step() == Step.PULL && next.index() > requested && next.index() <= index) {
                    onPull(next);
                }
            }
            sentAt[index % WINDOW_MAX] = System.nanoTime();
            send(step, bytes);
            index++;
        }

        /** A request confirms the chunk before it. Its byte is the receiver's window. */
        private void onPull(Note.Transfer pull) {
            requested = pull.index();
            if (requested > 0 && pull.bytes().hasRemaining()) {
                long roundTrip = System.nanoTime() - sentAt[(requested - 1) % WINDOW_MAX];
                roundTripMin = Math.min(roundTripMin, roundTrip);
                window += roundTrip - roundTripMin < QUEUEING_NANOS ? 1 : -1;
                window = Math.max(
                        1, Math.min(window, Math.min(WINDOW_MAX, pull.bytes().get() & 0xFF)));
            }
        }

        /** Returns the next note of this transfer, or null if none arrives in time. */
        private Note.@Nullable Transfer poll(long silentAt) throws IOException {
            Received next;
            do {
                cancel.run();
                if (System.nanoTime() - silentAt >= 0) {
                    throw new IOException("node " + peer + " has stopped replying");
                }
                try {
                    next = inbox.poll(REPEAT_MILLIS, TimeUnit.MILLISECONDS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("the thread was interrupted", e);
                }
            } while (next != null && !(next.from.equals(peer) && next.note.position() == position));
            return next == null ? null : next.note;
        }

        private boolean send(Step step, ByteBuffer bytes) {
            return sender.test(peer, new Note.Transfer(step, position, index, bytes));
        }
    }
}
