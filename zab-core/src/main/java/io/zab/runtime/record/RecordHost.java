package io.zab.runtime.record;

import io.zab.MountHost;
import io.zab.ZabException;
import io.zab.heap.RecordCounts;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.heap.RecordLimit;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.FootprintHost;
import io.zab.runtime.request.PendingAnswer;
import io.zab.runtime.request.RequestExceptions;
import io.zab.runtime.status.NodeScope;
import org.jspecify.annotations.Nullable;

/** The parts of its node that a replicated record needs beyond those of any mount. */
public interface RecordHost extends MountHost, FootprintHost {
    NodeScope scope();

    RecordLimit heap();

    RecordCounts counts();

    Callbacks callbacks();

    RequestExceptions exceptions();

    /**
     * Returns whether the cluster has taken the step after which a command may have format 2 (rule C17). Any thread may call it,
     * and it never goes back to false.
     */
    boolean isFormat2Active();

    /** Returns how many requests the node lets wait. */
    int requestsMax();

    /** See {@link io.zab.runtime.admission.RequestAdmission#admit(PendingAnswer, Permits, String, String)}. */
    @Nullable
    ZabException admit(PendingAnswer call, Permits permits, String what, String prefix);

    /** Returns whether the caller runs a state machine or a callback. */
    boolean isApplicationThread();
}
