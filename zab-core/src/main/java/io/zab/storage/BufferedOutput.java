package io.zab.storage;

import io.zab.codec.AsciiOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The stream that a state machine writes its state to. It buffers as {@link java.io.BufferedOutputStream} does, but takes
 * no lock for numbers of several bytes, which {@link DataOutputStream} cannot write from several threads anyway. Arrays and single
 * bytes are written under the buffer's lock, so a parallel stream may write each row with one call.
 */
public class BufferedOutput extends AsciiOutput {
    private final Object lock = writeLock();

    public BufferedOutput(OutputStream destination) {
        super(new Buffer(destination));
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void write(byte[] bytes, int offset, int length) throws IOException {
        synchronized (lock) {
            out.write(bytes, offset, length);
            written = (int) Math.min(Integer.MAX_VALUE, (long) written + length);
        }
    }

    @Override
    public void writeAscii(String text) throws IOException {
        synchronized (lock) {
            ((Buffer) out).writeAscii(text);
            written = (int) Math.min(Integer.MAX_VALUE, (long) written + text.length());
        }
    }

    private static final class Buffer extends OutputStream {
        private final OutputStream destination;
        private final byte[] buffer = new byte[1 << 16];
        private int size;

        Buffer(OutputStream destination) {
            this.destination = destination;
        }

        @Override
        public synchronized void write(int value) throws IOException {
            if (size == buffer.length) {
                drain();
            }
            buffer[size++] = (byte) value;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            if (length >= buffer.length) {
                drain();
                destination.write(bytes, offset, length);
                return;
            }
            if (length > buffer.length - size) {
                drain();
            }
            System.arraycopy(bytes, offset, buffer, size, length);
            size += length;
        }

        @SuppressWarnings("deprecation") // This form of getBytes is exact for ASCII, and needs no array of its own.
        void writeAscii(String text) throws IOException {
            if (text.length() >= buffer.length - size) {
                write(text.getBytes(StandardCharsets.US_ASCII));
                return;
            }
            text.getBytes(0, text.length(), buffer, size);
            size += text.length();
        }

        private void drain() throws IOException {
            if (size > 0) {
                destination.write(buffer, 0, size);
                size = 0;
            }
        }

        @Override
        public synchronized void flush() throws IOException {
            drain();
            destination.flush();
        }

        @Override
        public void close() throws IOException {
            try (destination) {
                flush();
            }
        }
    }
}
