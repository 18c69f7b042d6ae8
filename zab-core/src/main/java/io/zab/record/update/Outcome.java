package io.zab.record.update;

import io.zab.ZabException;
import org.jspecify.annotations.Nullable;

/** How one run of a function has ended. Its caller may learn that only once the run's reads are confirmed. */
public sealed interface Outcome {
    record Returned(@Nullable Object result) implements Outcome {}

    /** The function has thrown, or has written a value that cannot be stored. */
    record Threw(Throwable thrown) implements Outcome {}

    /** Its writes exceed the payload limit. */
    record TooLarge() implements Outcome {}

    /** Its writes do not fit the heaps, or a low disk. */
    record Refused(ZabException failure) implements Outcome {}

    /** Its writes need a version that is not active. */
    record Parked(int version) implements Outcome {}
}
