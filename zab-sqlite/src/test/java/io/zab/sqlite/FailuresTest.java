package io.zab.sqlite;

import static io.zab.sqlite.Failures.Effect.BUG;
import static io.zab.sqlite.Failures.Effect.COMMAND_REJECTED;
import static io.zab.sqlite.Failures.Effect.NODE_FAILS;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.CommandRejectedException;
import io.zab.sqlite.Failures.Situation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Checks each row of the reference's table of errors. {@link PendingScriptTest} has the early use of a script. */
class FailuresTest {
    private static final Situation USUAL = new Situation(Rules.CURRENT, true, false, false, false);
    private static final Situation LEGACY = new Situation(Rules.LEGACY, true, false, false, false);

    private static Throwable wrapped(SQLiteErrorCode code) {
        return new IllegalStateException(new SQLiteException(code.message, code));
    }

    @Test
    void commandRejectedExceptionRejectsUnderBothRules() {
        assertThat(Failures.effectOf(new CommandRejectedException("no"), USUAL)).isEqualTo(COMMAND_REJECTED);
        assertThat(Failures.effectOf(new CommandRejectedException("no"), LEGACY))
                .isEqualTo(COMMAND_REJECTED);
    }

    @Test
    void anotherExceptionRejectsUnlessLegacyRulesFindNoSqlException() {
        assertThat(Failures.effectOf(new ArithmeticException(), USUAL)).isEqualTo(COMMAND_REJECTED);
        assertThat(Failures.effectOf(new ArithmeticException(), LEGACY)).isEqualTo(BUG);
        assertThat(Failures.effectOf(wrapped(SQLiteErrorCode.SQLITE_CONSTRAINT_UNIQUE), LEGACY))
                .isEqualTo(COMMAND_REJECTED);
    }

    @Test
    void corruptIndexRejectsOnlyIfItHasExternalContent() {
        Throwable corrupt = wrapped(SQLiteErrorCode.SQLITE_CORRUPT_VTAB);

        assertThat(Failures.effectOf(corrupt, new Situation(Rules.CURRENT, true, false, true, false)))
                .isEqualTo(COMMAND_REJECTED);
        assertThat(Failures.effectOf(corrupt, USUAL)).isEqualTo(NODE_FAILS);
    }

    @ParameterizedTest
    @EnumSource(names = {"SQLITE_IOERR", "SQLITE_FULL", "SQLITE_CORRUPT", "SQLITE_NOMEM"})
    void errorOfTheMachineStopsTheNode(SQLiteErrorCode code) {
        assertThat(Failures.effectOf(wrapped(code), USUAL)).isEqualTo(NODE_FAILS);
    }

    @Test
    void conflictAmongACommandsOwnStatementsRejectsIt() {
        assertThat(List.of(SQLiteErrorCode.SQLITE_BUSY, SQLiteErrorCode.SQLITE_LOCKED, SQLiteErrorCode.SQLITE_SCHEMA))
                .allMatch(code -> Failures.effectOf(wrapped(code), USUAL) == COMMAND_REJECTED);
    }

    @Test
    void exhaustedRowidsAreNoFullDisk() {
        assertThat(Failures.effectOf(
                        wrapped(SQLiteErrorCode.SQLITE_FULL), new Situation(Rules.CURRENT, false, true, false, true)))
                .isEqualTo(COMMAND_REJECTED);
    }

    @Test
    void errorOrEarlierCommandsConnectionStopsTheNode() {
        assertThat(Failures.effectOf(new StackOverflowError(), USUAL)).isEqualTo(NODE_FAILS);
        assertThat(Failures.effectOf(new GuardedConnection.UseAfterEnd(), USUAL))
                .isEqualTo(BUG);
    }
}
