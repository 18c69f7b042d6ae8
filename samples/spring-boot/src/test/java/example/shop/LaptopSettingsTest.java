package example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** An application that runs standalone needs no annotation in its tests. */
@SpringBootTest(properties = "zab.standalone=true")
class LaptopSettingsTest {
    @Test
    void leavesTheDefaultDirectoryAlone(@Autowired Zab zab) {
        assertThat(zab.node().admin().clusterId()).isNotNull();
        assertThat(Path.of("zab-data")).doesNotExist();
    }
}
