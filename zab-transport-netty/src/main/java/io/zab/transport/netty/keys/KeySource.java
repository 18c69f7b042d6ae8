package io.zab.transport.netty.keys;

import java.util.List;

/**
 * A source of TLS keys that may change while a node runs.
 *
 * @param name names the source in messages
 * @param reader reads the current contents; may block
 */
public record KeySource(String name, Reader reader) {
    public interface Reader {
        Contents read() throws KeyException;
    }

    public interface Parser {
        TlsKeys parse() throws KeyException;
    }

    /**
     * What the source held at one moment.
     *
     * @param version equal for equal contents
     * @param warnings problems that do not prevent the use of the keys
     * @param parser turns exactly these contents into keys
     */
    public record Contents(Object version, List<String> warnings, Parser parser) {}
}
