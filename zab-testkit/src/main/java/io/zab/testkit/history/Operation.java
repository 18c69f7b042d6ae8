package io.zab.testkit.history;

import java.util.Locale;

/**
 * One client request and its outcome.
 *
 * <p>An operation precedes another only if it returned strictly before the other was called. Equal timestamps count as
 * overlapping.
 *
 * @param process the client; used only in reports
 * @param key the key accessed; each key is checked separately
 * @param input the request
 * @param completion the outcome
 * @param called the time just before the request was sent, in nanoseconds on a clock shared by the whole history
 * @param returned the time the response arrived, not before {@code called}; ignored if there was no response
 * @param <I> the request type
 * @param <O> the response type
 */
public record Operation<I, O>(int process, String key, I input, Completion<O> completion, long called, long returned) {
    public Operation {
        if (completion instanceof Completion.Ok && returned < called) {
            throw new IllegalArgumentException(input + " of process " + process + " returned at " + returned
                    + ", before it was called at " + called);
        }
    }

    /** Returns one line with the times, the client, the request and the outcome. */
    @Override
    public String toString() {
        String end = completion instanceof Completion.Unknown ? "          ?" : millis(returned);
        return millis(called) + " .. " + end + " ms  process " + process + "  " + input + " -> " + completion;
    }

    static String millis(long nanos) {
        return String.format(Locale.ROOT, "%11.3f", nanos / 1e6);
    }
}
