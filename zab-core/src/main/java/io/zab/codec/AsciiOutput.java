package io.zab.codec;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Lets a codec write a string to a snapshot without garbage, whose collection would pause the node. */
public abstract class AsciiOutput extends DataOutputStream {
    protected AsciiOutput(OutputStream out) {
        super(out);
    }

    /** Has the effect of writing the text's bytes as one array. The text must be ASCII. */
    public abstract void writeAscii(String text) throws IOException;

    /** Returns the monitor under which arrays are written. Its holder can write several with nothing in between. */
    public final Object writeLock() {
        return out;
    }
}
