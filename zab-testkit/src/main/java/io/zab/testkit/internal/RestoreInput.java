package io.zab.testkit.internal;

import java.io.ByteArrayInputStream;
import java.io.InputStream;

/** A snapshot's bytes, behaving like the stream that a node passes to {@code restore}: without mark and reset. */
public final class RestoreInput extends InputStream {
    private final ByteArrayInputStream bytes;

    public RestoreInput(byte[] snapshot) {
        bytes = new ByteArrayInputStream(snapshot);
    }

    @Override
    public int read() {
        return bytes.read();
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        return length == 0 ? 0 : bytes.read(into, offset, length);
    }

    @Override
    public int available() {
        return bytes.available();
    }
}
