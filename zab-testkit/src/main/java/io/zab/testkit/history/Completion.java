package io.zab.testkit.history;

/**
 * The outcome of an operation as its client saw it.
 *
 * @param <O> the response type
 */
public sealed interface Completion<O> {
    /**
     * The client received a response.
     *
     * @param output the response
     * @param <O> the response type
     */
    record Ok<O>(O output) implements Completion<O> {
        @Override
        public String toString() {
            return output.toString();
        }
    }

    /**
     * The operation did not take effect and never will, because it was rejected or never sent. Also use this for a read
     * that got no response.
     *
     * @param <O> the response type
     */
    record NoEffect<O>() implements Completion<O> {
        @Override
        public String toString() {
            return "no effect";
        }
    }

    /**
     * The outcome is unknown: the operation may have taken effect, may do so at any later time, or may never do so.
     *
     * @param <O> the response type
     */
    record Unknown<O>() implements Completion<O> {
        @Override
        public String toString() {
            return "unknown";
        }
    }
}
