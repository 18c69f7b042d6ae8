package io.zab.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Zxid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EpochEndsTest {
    private static EpochEnds ends(String text) {
        return Ends.parse(text);
    }

    @Test
    void rejectsEmptyOrNonIncreasingEpochs() {
        assertThatThrownBy(() -> ends("1:5 1:6")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ends("2:5 1:6")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new EpochEnds(java.util.List.of())).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest(name = "{0} and {1} diverge after {2}")
    @CsvSource({
        // equal histories, and a prefix in each direction
        "0:0 1:5, 0:0 1:5, 1:5",
        "0:0 1:9, 0:0 1:5, 1:5",
        "0:0 1:5, 0:0 1:9, 1:5",
        // empty logs
        "0:0, 0:0, 0:0",
        "0:0 1:5, 0:0, 0:0",
        "0:0, 0:0 1:5, 0:0",
        // an orphan epoch on either side
        "0:0 1:9 3:1, 0:0 1:9 2:0, 1:9",
        "0:0 1:9 2:0, 0:0 1:9 3:1, 1:9",
        // an uncommitted tail of an older epoch
        "0:0 1:5 2:2, 0:0 1:8, 1:5",
        "0:0 1:8, 0:0 1:5 2:2, 1:5",
        // several epochs that the other does not know
        "0:0 1:4 5:7, 0:0 1:9 2:3 3:3, 1:4",
        // this history's base is after the other's end
        "4:8 5:1, 0:0 1:5 2:2, ",
        "4:8 5:1, 0:0 1:5 4:3, 4:3",
        // both start at a base
        "2:7 3:4, 2:9, 2:7",
    })
    void findsLastCommonZxid(String ours, String theirs, String common) {
        assertThat(ends(ours).commonWith(ends(theirs))).isEqualTo(common == null ? null : Zxid.parse(common));
    }

    @ParameterizedTest(name = "{0} and {1}: {2}")
    @CsvSource({
        "0:0 1:5#7, 0:0 1:9#7, 0",
        "0:0 1:5#7, 0:0 1:9#8, 1",
        // the conflict may be at any position
        "0:0 1:5#7 2:3#8 4:0#6, 1:5#7 2:1#9 3:3#4, 2",
        // different epochs never conflict
        "0:0 1:5#7, 0:0 2:5#8, 0",
        // an unknown leadership id never conflicts
        "0:0 1:5#7, 1:2, 0",
        "1:2, 0:0 1:5#7, 0",
    })
    void detectsEpochStartedTwice(String ours, String theirs, long epoch) {
        assertThat(ends(ours).begunTwice(ends(theirs))).isEqualTo(epoch);
    }

    @ParameterizedTest(name = "{0} from base {1} covers {2}: {3}")
    @CsvSource({
        "0:0 1:5 3:2, 0:0, 0:0, true",
        "0:0 1:5 3:2, 0:0, 1:0, true",
        "0:0 1:5 3:2, 0:0, 1:5, true",
        "0:0 1:5 3:2, 0:0, 1:6, false",
        "0:0 1:5 3:2, 0:0, 2:0, false",
        "0:0 1:5 3:2, 0:0, 3:2, true",
        "0:0 1:5 3:2, 0:0, 3:3, false",
        "0:0 1:5 3:2, 0:0, 4:0, false",
        "1:5 3:2, 1:3, 1:3, true",
        "1:5 3:2, 1:3, 1:2, false",
        "1:5 3:2, 1:3, 0:0, false",
    })
    void coversExactlyTheRecordsOfTheHistory(String ends, String base, String zxid, boolean covered) {
        assertThat(ends(ends).cover(Zxid.parse(zxid), Zxid.parse(base))).isEqualTo(covered);
    }

    @ParameterizedTest(name = "{0} truncated to {1}: {2}")
    @CsvSource({
        "0:0 1:5 3:2, 3:2, 0:0 1:5 3:2",
        "0:0 1:5 3:2, 3:0, 0:0 1:5 3:0",
        "0:0 1:5 3:2, 1:5, 0:0 1:5",
        "0:0 1:5 3:2, 1:2, 0:0 1:2",
        "0:0 1:5 3:2, 0:0, 0:0",
        "0:0 1:5#7 3:2#8, 3:1, 0:0 1:5#7 3:1#8",
        "0:0 1:5#7 3:2#8, 1:2, 0:0 1:2#7",
    })
    void truncationMovesTheEnd(String ends, String to, String expected) {
        assertThat(ends(ends).cutAfter(Zxid.parse(to))).isEqualTo(ends(expected));
    }

    /** Conflicts in epochs that a snapshot covers must still be detectable, up to a limit. */
    @Test
    void keepsLimitedNumberOfEpochsBeforeBase() {
        EpochEnds all = EpochEnds.EMPTY;
        for (int epoch = 1; epoch <= 100; epoch++) {
            all = all.extendedTo(Zxid.of(epoch, 5), epoch);
        }
        assertThat(all.from(Zxid.of(64, 3))).isEqualTo(all);
        EpochEnds kept = all.from(Zxid.of(90, 3));
        assertThat(kept.ends()).first().isEqualTo(new Place(Zxid.of(90 - EpochEnds.EARLIER_MAX, 5), 26));
        assertThat(kept.last()).isEqualTo(all.last());
    }

    @ParameterizedTest(name = "{0} extended to {1}: {2}")
    @CsvSource({"0:0, 1:0, 0:0 1:0", "0:0 1:0, 1:7, 0:0 1:7", "0:0 1:7, 1:7, 0:0 1:7", "0:0 1:7, 4:0, 0:0 1:7 4:0"})
    void appendingExtendsTheEnds(String ends, String last, String expected) {
        assertThat(ends(ends).extendedTo(Zxid.parse(last), 0)).isEqualTo(ends(expected));
    }
}
