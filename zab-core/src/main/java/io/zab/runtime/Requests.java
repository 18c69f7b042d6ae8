package io.zab.runtime;

import io.zab.runtime.admission.Permits;
import io.zab.runtime.request.CallbackThread;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.request.InflightProposals;
import io.zab.runtime.request.OpenReads;
import io.zab.runtime.request.RequestExceptions;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node that keeps requests from their admission to their callback.
 *
 * @param thread null if the application has given an executor
 */
record Requests(
        Permits permits,
        InflightProposals inflight,
        OpenReads reads,
        @Nullable CallbackThread thread,
        Callbacks callbacks,
        RequestExceptions exceptions) {}
