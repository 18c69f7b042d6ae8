package io.zab.spring.internal.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NotAppliedException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.TaskDecorator;
import org.springframework.dao.EmptyResultDataAccessException;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class OptionalDecoratorTest {
    private final AtomicInteger calls = new AtomicInteger();

    @Test
    void decoratorThatFailsToRestoreItsContextDoesNotFailTheCall() {
        call(throwingAfterTheTask(new IllegalArgumentException("No tenant")));
        assertThat(calls).hasValue(1);
    }

    @Test
    void decoratorThatFailsToCommitFailsTheCall() {
        RuntimeException failure = new UnexpectedRollbackException("Thrown by the test");
        assertThatThrownBy(() -> call(throwingAfterTheTask(failure))).isSameAs(failure);
    }

    @Test
    void commitThatTheTemplateRefusesFailsTheCall() {
        RuntimeException refusal = new NotAppliedException("The queue is full");
        TransactionSynchronization refusing = new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                throw refusal;
            }
        };
        Runnable sending = new OptionalDecorator(task -> () -> inTransaction(task))
                .decorate(() -> TransactionSynchronizationManager.registerSynchronization(refusing));
        assertThatThrownBy(sending::run).isSameAs(refusal);
    }

    @Test
    void decoratorThatFailsToCommitItsOwnConnectionFailsTheCall() {
        RuntimeException failure = new IllegalStateException(new SQLException("Thrown by the test"));
        assertThatThrownBy(() -> call(throwingAfterTheTask(failure))).isSameAs(failure);
    }

    @Test
    void transactionOfAnOuterDecoratorDoesNotMakeAnInnerOneRequired() {
        inTransaction(() -> call(throwingAfterTheTask(new IllegalArgumentException("No tenant"))));
        assertThat(calls).hasValue(1);
    }

    @Test
    void taskDoesNotRunWithoutTheTransactionOfItsDecorator() {
        RuntimeException failure = new CannotCreateTransactionException("Thrown by the test");
        assertThatThrownBy(() -> call(_ -> () -> raise(failure))).isSameAs(failure);
        assertThat(calls).hasValue(0);
    }

    @Test
    void taskRunsAlthoughTheDecoratorFindsNoTenantInTheDatabase() {
        call(_ -> raise(new EmptyResultDataAccessException(1)));
        call(_ -> () -> raise(new EmptyResultDataAccessException(1)));
        assertThat(calls).hasValue(2);
    }

    @Test
    void taskRunsAlthoughTheDecoratorThrowsACheckedException() {
        call(_ -> () -> raise(new Exception("No tenant")));
        assertThat(calls).hasValue(1);
    }

    @Test
    void taskThatTheDecoratorPostponesRunsAtOnceAndNotAgain() {
        List<Runnable> postponed = new ArrayList<>();
        call(task -> () -> postponed.add(task));
        assertThat(calls).hasValue(1);
        postponed.get(0).run();
        assertThat(calls).hasValue(1);
    }

    @Test
    void failedTaskIsNotRepeated() {
        Runnable failing = new OptionalDecorator(task -> task).decorate(() -> {
            throw new IllegalStateException("Call " + calls.incrementAndGet());
        });
        assertThatThrownBy(failing::run).hasMessage("Call 1");
    }

    private static void inTransaction(Runnable task) {
        new TransactionTemplate(new PseudoTransactionManager()).executeWithoutResult(_ -> task.run());
    }

    @SuppressWarnings("unchecked") // Kotlin and Lombok throw checked exceptions without declaring them.
    private static <E extends Exception> Runnable raise(Exception failure) throws E {
        throw (E) failure;
    }

    private static TaskDecorator throwingAfterTheTask(RuntimeException failure) {
        return task -> () -> {
            task.run();
            throw failure;
        };
    }

    private void call(TaskDecorator decorator) {
        new OptionalDecorator(decorator).decorate(calls::incrementAndGet).run();
    }
}
