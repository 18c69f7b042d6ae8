package io.zab.recipes.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.JobRow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobProgressTest {
    private static JobRow.Run run(long token, long occurrence, int attempt) {
        return new JobRow.Run(new ClaimId(1, 1), 1, token, occurrence, occurrence, attempt, false);
    }

    @ParameterizedTest
    @CsvSource({
        "100, 1, 2, false, true",
        "100, 2, 2, true, true",
        "100, 2, 2, false, false",
        "100, 1, 1, true, false",
        "200, 2, 2, true, false"
    })
    void retryReplacesItsOwnAttemptOnlyIfThatWasGivenBack(
            long claimedOccurrence, int owedAttempt, int claimedAttempt, boolean givenBack, boolean replaces) {
        JobRow.Run owed = run(1, 100, owedAttempt);
        JobRow.Run claimed = run(2, claimedOccurrence, claimedAttempt);

        assertThat(JobProgress.replaces(claimed, owed, givenBack)).isEqualTo(replaces);
    }
}
