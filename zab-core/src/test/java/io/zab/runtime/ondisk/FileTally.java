package io.zab.runtime.ondisk;

import io.zab.DatabaseFiles;
import io.zab.Snapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** A {@link Tally} whose full copy is a file that differs each time. It also reads a plain tally's snapshot. */
class FileTally extends Tally {
    static final int COPY_BYTES = 600_000;

    final AtomicInteger unpacked = new AtomicInteger();
    volatile boolean writesFiles = true;
    volatile boolean hasContents = true;
    volatile Hook onBegin = () -> {};
    volatile Hook onFinish = () -> {};
    volatile Hook onRead = () -> {};

    static Path create(Path folder, long total) throws IOException {
        byte[] bytes = new byte[COPY_BYTES];
        new Random().nextBytes(bytes);
        ByteBuffer.wrap(bytes).putLong(total).putInt(Long.BYTES);
        Files.write(Files.createDirectory(folder).resolve(FILE), bytes);
        return folder;
    }

    @Override
    public Snapshot snapshot() {
        if (!writesFiles) {
            return super.snapshot();
        }
        return DatabaseFiles.snapshot(folder, target -> {
            create(target, committedTotal());
            onBegin.run();
            return _ -> onFinish.run();
        });
    }

    @Override
    public Snapshot replicaContents() {
        return hasContents ? super.snapshot() : null;
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        var peeked = new PushbackInputStream(in) {
            @Override
            public int read() throws IOException {
                onRead.run();
                return super.read();
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                onRead.run();
                return super.read(bytes, offset, length);
            }
        };
        int first = peeked.read();
        peeked.unread(first);
        if (first == 0x89) {
            DatabaseFiles.restore(this, folder, new DataInputStream(peeked));
            unpacked.incrementAndGet();
        } else {
            super.restore(new DataInputStream(peeked));
        }
    }
}
