package io.zab.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.runtime.request.PermitKind;
import java.time.Duration;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private static final int FULL = 16_384;
    private static final int MIB = 1 << 20;

    private long millis;
    private final Permits permits = new Permits(FULL, 64 * MIB, Duration.ofSeconds(1), () -> millis * 1_000_000);

    /** Takes permits until one is refused, releases them after this time, and returns their number. */
    private int flood(int size, long takesMillis) {
        return burst(Integer.MAX_VALUE, size, _ -> takesMillis);
    }

    private int burst(int count, int size, IntToLongFunction takesMillis) {
        int taken = 0;
        while (taken < count && permits.take(PermitKind.THROTTLED, size)) {
            taken++;
        }
        millis += takesMillis.applyAsLong(taken);
        permits.release(taken, (long) taken * size, 0);
        return taken;
    }

    @Test
    void saturatedNodeAdmitsWhatItCompletesInAnEighthOfTheFollowerTimeout() {
        permits.onUrgent();
        assertThat(flood(1, 1_000)).isEqualTo(FULL);
        assertThat(flood(1, 125)).isEqualTo(FULL / 8);
        assertThat(flood(1, 1)).isEqualTo(FULL / 8);
        assertThat(flood(1, 1_500)).isEqualTo(FULL / 4);
        assertThat(flood(1, 0)).isEqualTo(Throttle.REQUESTS_MIN);
    }

    @Test
    void waitingCallerIsRefusedOnlyAtTheConfiguredLimit() throws InterruptedException {
        permits.onUrgent();
        flood(1, 1_000);
        for (int i = 1; i < FULL; i++) {
            assertThat(permits.take(PermitKind.UNTHROTTLED, 1)).isTrue();
        }
        assertThat(permits.take(PermitKind.THROTTLED, 1)).isFalse();
        assertThat(permits.await(1, false, System.nanoTime() + 20_000_000)).isTrue();
        assertThat(permits.await(1, false, System.nanoTime() + 20_000_000)).isFalse();
    }

    @Test
    void burstsOfAMostlyIdleNodeAreAdmittedWholeSoonAfterAStall() {
        permits.onUrgent();
        flood(1, 1_900);
        int admitted = 0;
        for (int second = 0; second < 4; second++) {
            permits.onUrgent();
            admitted = burst(5_000, 1, _ -> 25);
            millis += second == 0 ? 0 : 975;
        }
        assertThat(admitted).isEqualTo(5_000);
    }

    @Test
    void slowNetworkDoesNotKeepTheLimitAtItsMinimum() {
        assertFullLimitReturnsDespiteASlowNetwork(1, FULL);
    }

    @Test
    void slowNetworkDoesNotKeepLargeWritesAtTheMinimum() {
        assertFullLimitReturnsDespiteASlowNetwork(1_000_000, 67);
    }

    private void assertFullLimitReturnsDespiteASlowNetwork(int size, int full) {
        int admitted = 0;
        for (int round = 0; round < 30; round++) {
            permits.onUrgent();
            admitted = flood(size, 150);
        }
        assertThat(admitted).isEqualTo(full);
    }

    @Test
    void slowStateMachineKeepsAShortQueueAlsoAfterAStall() {
        for (int round = 0; round < 30; round++) {
            permits.onUrgent();
            long stall = round == 2 ? 1_000 : 0;
            int admitted = burst(FULL + 1, 1, taken -> taken / 10 + stall);
            // The minimum takes 102 ms, and the queue may add 125 ms.
            assertThat(admitted).isLessThanOrEqualTo(round == 0 ? FULL : round < 10 ? 4_096 : 2_300);
        }
    }

    @Test
    void limitFallsAgainAfterItHasGrownBeyondTheFullLimit() {
        permits.onUrgent();
        flood(1, 1);
        assertThat(flood(1, 1_000)).isEqualTo(FULL);
        assertThat(flood(1, 0)).isEqualTo(FULL / 8);
    }

    @Test
    void priorityCommandsDoNotShutOutOtherRequests() {
        permits.onUrgent();
        flood(1, 1_900);
        for (int i = 0; i < 2_000; i++) {
            assertThat(permits.take(PermitKind.PRIORITY, 4_096)).isTrue();
        }
        assertThat(flood(1, 0)).isEqualTo(Throttle.REQUESTS_MIN);
    }

    @Test
    void largeWritesAreThrottledButNeverShutOut() {
        permits.onUrgent();
        assertThat(flood(MIB, 1_000)).isEqualTo(64);
        assertThat(flood(MIB, 1_000)).isEqualTo(8);
        assertThat(flood(MIB, 0)).isEqualTo(4);
    }

    @Test
    void writeAboveTheMinimumOfBytesIsAdmittedAlone() {
        permits.onUrgent();
        assertThat(flood(32 * MIB, 1_000)).isEqualTo(2);
        assertThat(flood(32 * MIB, 1_000)).isEqualTo(1);
    }

    @Test
    void fullLimitReturnsWhenNoRequestIsRefusedForAWhile() {
        permits.onUrgent();
        flood(1, 1_000);
        millis += 1_000;
        assertThat(flood(1, 0)).isEqualTo(FULL);
    }

    @Test
    void throttleIsReportedAlsoIfTheQueueHasShrunkSinceTheRefusal() {
        permits.onUrgent();
        flood(1, 1_000);
        assertThat(permits.isThrottled()).isTrue();
    }

    @Test
    void mountThatAsksForCapacityIsNotStarvedByCallersThatCannotWait() {
        permits.onUrgent();
        flood(4 * MIB, 1_500);
        assertThat(permits.take(PermitKind.BYPASSING, 4 * MIB)).isTrue();
        assertThat(permits.isAvailable(1)).isTrue();
    }

    @Test
    void nodeWithoutUrgentOperationsKeepsItsFullLimit() {
        flood(1, 1_000);
        assertThat(flood(1, 1_000)).isEqualTo(FULL);
    }

    @Test
    void priorityCommandsAndLocalReadsPassTheLoweredLimit() {
        permits.onUrgent();
        flood(4 * MIB, 1_500);
        assertThat(permits.take(PermitKind.THROTTLED, 4 * MIB)).isTrue();

        assertThat(permits.take(PermitKind.THROTTLED, 1)).isFalse();
        assertThat(permits.isAvailable(1)).isFalse();
        assertThat(permits.take(PermitKind.PRIORITY, 1)).isTrue();
        assertThat(permits.take(PermitKind.LOCAL_READ, 0)).isTrue();
    }
}
