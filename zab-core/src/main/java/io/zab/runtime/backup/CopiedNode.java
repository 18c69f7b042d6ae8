package io.zab.runtime.backup;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.runtime.continuous.LogCopy;
import io.zab.runtime.layout.MountLayouts;
import io.zab.runtime.log.LogThread;
import io.zab.storage.Store;
import java.io.IOException;
import java.util.List;

/** The parts of a node that the copy of its log uses. */
public record CopiedNode(LogThread log, MountLayouts mountLayouts, Store store, long reserveBytes)
        implements LogCopy.Node {
    @Override
    public List<Batch> readLogAfter(Zxid position) throws IOException {
        return log.readAfter(position);
    }

    @Override
    public byte[] layouts() throws IOException {
        return mountLayouts.encodeActive();
    }

    @Override
    public boolean reads(byte[] layouts) throws IOException {
        return mountLayouts.extendsAll(layouts);
    }

    @Override
    public boolean isDiskTight() {
        return OnlineBackups.isTight(store, reserveBytes);
    }
}
