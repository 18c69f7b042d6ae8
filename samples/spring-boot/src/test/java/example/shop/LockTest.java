package example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.embedded.Zab;
import io.zab.recipes.Hold;
import io.zab.spring.AutoConfigureZab;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@AutoConfigureZab
class LockTest {
    @Test
    void takesALock(@Autowired Zab zab) throws InterruptedException {
        try (Hold hold = zab.lock("stock").acquireBlocking()) {
            assertThat(hold.token()).isPositive();
        }
    }
}
