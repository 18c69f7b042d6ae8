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
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Streams a state between two nodes in notes. The receiver asks for one chunk at a time, and repeats the request because
 * the sender may start later. A lost chunk fails the transfer. A node takes part in one transfer at a time.
 */
public final class StateTransfer {
    static final String NO_STATE = " sent no state: ";

    private static final int CHUNK_BYTES = 32 << 10;
    private static final long REPEAT_MILLIS = 200;
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Received(PeerId from, Note.Transfer note) {}

    private final BlockingQueue<Received> inbox = new ArrayBlockingQueue<>(16);
    private final BiPredicate<PeerId, Note.Transfer> sender;

    /** The sender returns false if the peer has no link that carries notes. */
    public StateTransfer(BiPredicate<PeerId, Note.Transfer> sender) {
        this.sender = sender;
    }

    public void onNote(PeerId from, Note.Transfer note) {
        var unused = inbox.offer(new Received(from, note));
    }

    /** One end of a transfer. The sender writes to it, and the receiver calls {@link #next}. */
    final class Channel extends OutputStream {
        private final PeerId peer;
        private final long position;
        private final ViewOutput.Check cancel;
        private int index;

        Channel(PeerId peer, Zxid position, ViewOutput.Check cancel) {
            this.peer = peer;
            this.position = position.value();
            this.cancel = cancel;
        }

        /** Returns the next chunk, or null once the sender has confirmed that the state is complete. */
        byte @Nullable [] next() throws IOException {
            Note.Transfer note = await(true);
            index++;
            byte[] bytes = new byte[note.bytes().remaining()];
            note.bytes().get(bytes);
            if (note.step() == Step.FAILED) {
                throw new IOException("node " + peer + NO_STATE + new String(bytes, StandardCharsets.UTF_8));
            }
            return note.step() == Step.END ? null : bytes;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int left = length; left > 0; left -= CHUNK_BYTES) {
                reply(Step.CHUNK, ByteBuffer.wrap(bytes, offset + length - left, Math.min(left, CHUNK_BYTES)));
            }
        }

        void finish() throws IOException {
            reply(Step.END, ByteBuffer.allocate(0));
        }

        /** Does not wait for a request, so the apply thread may call it. */
        void abort(String reason) {
            send(Step.FAILED, StandardCharsets.UTF_8.encode(reason.substring(0, Math.min(reason.length(), 1000))));
        }

        private void reply(Step step, ByteBuffer bytes) throws IOException {
            await(false);
            send(step, bytes);
            index++;
        }

        private Note.Transfer await(boolean receiving) throws IOException {
            long silentAt = System.nanoTime() + SILENCE_NANOS;
            Received next = null;
            while (System.nanoTime() - silentAt < 0) {
                cancel.run();
                if (receiving && next == null && !send(Step.PULL, ByteBuffer.allocate(0))) {
                    throw new IOException("it has no link to node " + peer + " that carries notes");
                }
                try {
                    next = inbox.poll(REPEAT_MILLIS, TimeUnit.MILLISECONDS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("the thread was interrupted", e);
                }
                if (next != null
                        && next.from.equals(peer)
                        && next.note.position() == position
                        && next.note.index() == index
                        && receiving == (next.note.step() != Step.PULL)) {
                    return next.note;
                }
            }
            throw new IOException("node " + peer + " has stopped replying");
        }

        private boolean send(Step step, ByteBuffer bytes) {
            return sender.test(peer, new Note.Transfer(step, position, index, bytes));
        }
    }
}
