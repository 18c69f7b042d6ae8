package io.zab.examples.tools;

import io.zab.server.program.CommandSet;
import io.zab.server.program.Terminal;
import java.util.List;

/** The commands that the example jar adds to those of the server. */
public final class ToolCommands implements CommandSet {
    @Override
    public List<Section> sections() {
        return List.of(new Section("Try and test zab", List.of("demo", "bench")));
    }

    @Override
    public Object create(String name, Terminal terminal) {
        return switch (name) {
            case "demo" -> new DemoCommand(terminal);
            case "bench" -> new BenchCommand(terminal);
            default -> throw new IllegalArgumentException("There is no command " + name);
        };
    }
}
