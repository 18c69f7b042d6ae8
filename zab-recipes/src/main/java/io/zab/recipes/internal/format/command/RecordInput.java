package io.zab.recipes.internal.format.command;

import java.io.InputStream;

/** Reads an array for one thread. {@code ByteArrayInputStream} takes a monitor for every byte of a number. */
public final class RecordInput extends InputStream {
    private final byte[] bytes;
    private int position;

    RecordInput(byte[] bytes, int position) {
        this.bytes = bytes;
        this.position = position;
    }

    @Override
    public int read() {
        return position < bytes.length ? bytes[position++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        int count = Math.min(length, available());
        System.arraycopy(bytes, position, into, offset, count);
        position += count;
        return count == 0 && length > 0 ? -1 : count;
    }

    @Override
    public int available() {
        return bytes.length - position;
    }
}
