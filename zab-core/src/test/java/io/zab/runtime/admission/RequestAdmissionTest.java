package io.zab.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.MountHost.Lane;
import io.zab.runtime.request.PendingProposal;
import io.zab.runtime.request.PermitKind;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestAdmissionTest {
    @ParameterizedTest
    @CsvSource({
        "DEFAULT, 1, WRITE, BYPASSING, THROTTLED",
        "DIRECT, 1, WRITE, BYPASSING, THROTTLED",
        "DIRECT_WAITING, 1, WRITE, BYPASSING, THROTTLED",
        "BUFFERED, 1, UNTHROTTLED, UNTHROTTLED, THROTTLED",
        "PRIORITY, 4096, PRIORITY, PRIORITY, PRIORITY",
        "PRIORITY, 4097, WRITE, BYPASSING, THROTTLED",
        "CONTROL, 4097, CONTROL, CONTROL, CONTROL",
        "URGENT, 4097, CONTROL, CONTROL, CONTROL"
    })
    void laneSizeAndSettingsChooseThePermit(
            Lane lane, int size, PermitKind plain, PermitKind waitForRoom, PermitKind throttled) {
        var proposal = PendingProposal.own(new byte[size], Duration.ofSeconds(1), 0);
        proposal.useLane(lane);

        assertThat(RequestAdmission.kindOf(proposal, false, false)).isEqualTo(plain);
        assertThat(RequestAdmission.kindOf(proposal, true, false)).isEqualTo(waitForRoom);
        assertThat(RequestAdmission.kindOf(proposal, false, true)).isEqualTo(throttled);
    }

    @ParameterizedTest
    @CsvSource({"WRITE, 10", "PRIORITY, 10", "LOCAL_READ, 10", "BORROWED, 384", "CONTROL, 1024", "RESERVED, 1027"})
    void releaseFreesOnePermitOfTheKindThatWasTaken(PermitKind kind, int limit) {
        Permits permits = new Permits(10, 100);
        permits.reserve(3);
        var proposal = PendingProposal.own(new byte[0], Duration.ofSeconds(1), 0);
        proposal.hold(kind);

        assertThat(IntStream.range(0, 2_000).filter(_ -> permits.take(kind, 0))).hasSize(limit);
        permits.release(List.of(proposal));
        assertThat(IntStream.range(0, 2_000).filter(_ -> permits.take(kind, 0))).hasSize(1);
    }
}
