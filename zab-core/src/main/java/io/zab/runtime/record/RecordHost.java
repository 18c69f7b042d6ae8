package io.zab.runtime.record;

import io.zab.MountHost;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.NodeScope;

/** The parts of its node that a replicated record needs beyond those of any mount. */
public interface RecordHost extends MountHost {
    NodeScope scope();

    Callbacks callbacks();

    RequestExceptions exceptions();

    /** Returns how many requests the node lets wait. */
    int requestsMax();

    /** Returns whether the caller runs a state machine or a callback, and so must not wait for capacity. */
    boolean isApplicationThread();
}
