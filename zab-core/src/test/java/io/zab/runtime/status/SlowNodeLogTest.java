package io.zab.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.protocol.LeftBehind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowNodeLogTest {
    @Test
    void warningRepeatsAtMostOnceAMinuteEvenIfTheNodeChanges() {
        List<String> warnings = new ArrayList<>();
        SlowNodeLog log = new SlowNodeLog(warnings::add);

        for (int second = 0; second < 200; second++) {
            log.update(second < 10 || second > 100 ? null : PeerId.of(second), TimeUnit.SECONDS.toNanos(second));
        }

        assertThat(warnings).hasSize(2).allMatch(warning -> warning.contains("zab.wait-for-slow-nodes"));
        assertThat(warnings.get(0)).startsWith("peer 10 has set the pace");
        assertThat(warnings.get(1)).startsWith("peer 70 has set the pace");
    }

    @Test
    void eachDecisionToLeaveNodesBehindIsLoggedOnceWithTheirIds() {
        List<String> warnings = new ArrayList<>();
        SlowNodeLog log = new SlowNodeLog(warnings::add);
        var first = new LeftBehind(List.of(PeerId.of(4)), LeftBehind.Cause.WEAK);
        var second = new LeftBehind(List.of(PeerId.of(5), PeerId.of(6)), LeftBehind.Cause.WEAK_AGAIN);

        Arrays.asList(null, first, first, null, first, second, second, null).forEach(log::update);

        assertThat(warnings).hasSize(3);
        assertThat(warnings.get(1)).startsWith("leaving peers [4] behind").contains("other nodes only");
        assertThat(warnings.get(2)).startsWith("leaving peers [5, 6] behind").contains("no slow nodes");
    }

    @Test
    void warningAboutAPressingWriteDoesNotCallTheNodesWeak() {
        List<String> warnings = new ArrayList<>();

        new SlowNodeLog(warnings::add).update(new LeftBehind(List.of(PeerId.of(4)), LeftBehind.Cause.PRESSING_WRITE));

        assertThat(warnings)
                .singleElement()
                .asString()
                .startsWith("leaving peers [4] behind")
                .contains("half of their timeout", "outstandingMax", "no slow nodes")
                .doesNotContain("than the quorum");
    }
}
