package io.zab.runtime;

import io.zab.DataDirectoryException;
import io.zab.Zxid;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.storage.Exports;
import io.zab.storage.Store;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** A store that records its calls and fails on demand. Each snapshot contains its own zxid as text. */
public final class FakeStore implements Store {
    public final List<String> calls = new CopyOnWriteArrayList<>();

    /** The size of {@link #calls} at each call of {@code prove}, which is kept apart because its timing varies. */
    public final BlockingQueue<Integer> proven = new LinkedBlockingQueue<>();

    public @Nullable String failAt;

    /** Makes a snapshot stream fail once, at {@code "first write"} or at {@code "close"}. */
    public @Nullable String snapshotFailsAt;

    public long usableBytes = Long.MAX_VALUE;
    public boolean usableIsUnknown;
    public boolean deleted;
    public boolean lockLost;
    public List<String> lostFiles = List.of();

    public @Nullable Exports exports;

    @Override
    public Exports exports() {
        return exports == null ? Store.super.exports() : exports;
    }

    private void call(String what) throws IOException {
        calls.add(what);
        if (what.equals(failAt)) {
            throw new IOException("thrown by a test");
        }
    }

    @Override
    public Recovered recovered() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void perform(StoreOp op) throws IOException {
        call("perform " + (op instanceof StoreOp.Truncate truncate ? truncate.to() : op));
    }

    @Override
    public void sync() throws IOException {
        call("sync");
    }

    @Override
    public void prove() throws IOException {
        proven.add(calls.size());
        if ("prove".equals(failAt)) {
            throw new IOException("thrown by a test");
        }
    }

    @Override
    public ReadResult read(ReadOp op) throws IOException {
        call("read");
        return new ReadResult.Unavailable("fake");
    }

    @Override
    public OutputStream writeSnapshot(SnapshotHeader header, int format) throws IOException {
        return writeSnapshot(header);
    }

    @Override
    public OutputStream writeSnapshot(SnapshotHeader header) throws IOException {
        call("write " + header.zxid());
        return new OutputStream() {
            private boolean closed;

            private void maybeFail(String at) throws IOException {
                if (closed) {
                    throw new IOException("closed");
                }
                if (at.equals(snapshotFailsAt)) {
                    snapshotFailsAt = null;
                    throw new IOException("thrown by a test");
                }
            }

            @Override
            public void write(int b) throws IOException {
                maybeFail("first write");
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                maybeFail("first write");
                usableBytes -= length;
            }

            @Override
            public void close() throws IOException {
                if (!closed) {
                    maybeFail("close");
                    closed = true;
                }
            }
        };
    }

    @Override
    public void discardSnapshot(Zxid zxid) throws IOException {
        call("discard " + zxid);
    }

    @Override
    public DataInputStream openSnapshot(Zxid zxid) throws IOException {
        call("open " + zxid);
        InputStream state = new ByteArrayInputStream(zxid.toString().getBytes(StandardCharsets.UTF_8));
        return new DataInputStream(new FilterInputStream(state) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                call("read within " + zxid);
                return super.read(bytes, offset, length);
            }
        });
    }

    @Override
    public boolean exists() {
        return !deleted;
    }

    @Override
    public List<String> lostFiles() {
        return lostFiles;
    }

    @Override
    public void renewLock() {
        if (lockLost) {
            throw new DataDirectoryException("opened by a test");
        }
    }

    @Override
    public long usableBytes() throws IOException {
        if (usableIsUnknown) {
            throw new IOException("Mount point not found");
        }
        return usableBytes;
    }

    @Override
    public long syncs() {
        return 0;
    }

    @Override
    public void close() {
        calls.add("close");
    }
}
