package io.zab.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.message.ReadOp;
import io.zab.message.StoreOp;
import io.zab.protocol.OnePeer;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppendDelayTest {
    private static final List<LogWork> APPEND =
            List.of(new LogWork.Perform(1, new StoreOp.Append(OnePeer.batch("1:1", "1:2", "x"))));

    private final AppendDelay delay = new AppendDelay();

    @Test
    void appendsWaitUntilTheOldestHasUsedUpTheDelay() {
        assertThat(delay.isDue(APPEND, 10, 100)).isFalse();
        assertThat(delay.isDue(APPEND, 10, 109)).isFalse();
        assertThat(delay.isDue(List.of(), 10, 110)).isTrue();
        assertThat(delay.isDue(List.of(), 10, 200)).isFalse();
        assertThat(delay.isDue(APPEND, 10, 201)).isFalse();
    }

    @Test
    void waitingAppendsAreDueOnceThePeerNeedsThem() {
        delay.isDue(APPEND, 10, 100);
        assertThat(delay.isDue(List.of(), 0, 100)).isTrue();
    }

    @Test
    void appendWithoutADelayIsDueAtOnce() {
        assertThat(delay.isDue(APPEND, 0, 100)).isTrue();
    }

    @Test
    void otherWorkIsDueAtOnce() {
        assertThat(delay.isDue(List.of(new LogWork.Read(1, new ReadOp.OpenSnapshot())), 10, 100))
                .isTrue();
    }
}
