package io.zab.record.update;

import io.zab.record.view.FirstPuts;
import org.jspecify.annotations.Nullable;

/** One call of {@code update}, as the {@link Proposer} sees it. Its deadline or its caller can end it at any time. */
public interface Update<S> {
    /** Runs the caller's function. */
    @Nullable
    Object run(S state);

    /** Called before each run. Any thread may use {@code revoke} to make the maps of that run refuse every further use. */
    default void onRun(Runnable revoke) {}

    /** Returns what its earlier runs have put. An update whose function can capture an object must return the same each time. */
    default FirstPuts firstPuts() {
        return new FirstPuts();
    }

    /** Returns its deadline on the driver's clock. */
    long deadlineNanos();

    /** Returns false once it has ended. */
    boolean isOpen();

    /** Returns false if it has ended. Otherwise it must not be reported as not applied until {@link #markUnsent}. */
    boolean markSent();

    /** Reports that none of its writes was applied or ever will be. */
    void markUnsent();

    /** Reports that its writes wait for this version to become active. */
    void markParked(int version);
}
