package io.zab.server.program;

import java.util.List;

/** Commands that a {@link Program} offers. */
public interface CommandSet {
    /**
     * Commands that the help lists together.
     *
     * @param heading the line above them
     * @param commands their names
     */
    record Section(String heading, List<String> commands) {}

    /** Returns all commands, in the order of the help. */
    List<Section> sections();

    /** Creates one of the commands, as an annotated object or a picocli {@code CommandLine}. */
    Object create(String name, Terminal terminal);
}
