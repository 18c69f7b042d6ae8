package io.zab.runtime.mount;

import java.io.DataInputStream;
import java.io.IOException;

/** A state machine whose restore depends on the version that was active in the snapshot. */
public interface VersionedRestore {
    void restore(DataInputStream in, int activeVersion) throws IOException;
}
