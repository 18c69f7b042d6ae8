package io.zab.examples.docs;

import io.zab.Codec;
import io.zab.testkit.Layouts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The first example of docs/develop/change-a-state-machine.md. */
class SeatsLayoutTest {
    @Test
    void layoutsStayCompatible() {
        Layouts.assertCompatible(Codec.records(Seats.Command.class), Path.of("src/test/layouts/commands.txt"));
        Layouts.assertCompatible(Codec.records(Seats.State.class), Path.of("src/test/layouts/snapshot.txt"));
    }
}
