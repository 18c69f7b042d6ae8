package example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.zab.PeerId;
import io.zab.embedded.Zab;
import io.zab.spring.AutoConfigureZab;
import io.zab.spring.JsonCodecs;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(properties = {"zab.id=${POD_INDEX}", "zab.peers[0]=${PEER}", "zab.tls.shared-key=absent.key"})
@AutoConfigureZab
class ProductionSettingsTest {
    record Task(Runnable action) {}

    @Test
    void getsAStandaloneNodeAndCheckedCodecs(@Autowired Zab zab, @Autowired JsonCodecs json) {
        assertThat(zab.node().admin().members().voters()).containsExactly(PeerId.of(1));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(Task.class))
                .withMessageContaining("Task.action");
    }
}
