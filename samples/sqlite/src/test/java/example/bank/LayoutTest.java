package example.bank;

import io.zab.Codec;
import io.zab.testkit.Layouts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LayoutTest {
    @Test
    void layoutsStayCompatible() {
        Layouts.assertCompatible(Codec.records(Command.class), Path.of("src/test/layouts/commands.txt"));
    }
}
