package io.zab.spring.internal.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.TaskDecorator;
import org.springframework.transaction.UnexpectedRollbackException;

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
