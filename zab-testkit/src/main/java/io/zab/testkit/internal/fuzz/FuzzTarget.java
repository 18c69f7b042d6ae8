package io.zab.testkit.internal.fuzz;

import java.io.IOException;
import java.util.List;

/** A parser under test, and valid inputs for it. */
public interface FuzzTarget {
    /** Returns valid inputs, written by zab's own encoders. */
    List<byte[]> seeds() throws IOException;

    /**
     * Parses one input and checks the result. Anything that this method throws is a bug.
     *
     * @param input the input, which the target may change, for example to repair checksums
     * @return true if the parser returned a value, or false if it reported one of its defined errors
     */
    boolean parse(byte[] input) throws IOException;
}
