package io.zab.spring.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.recipes.internal.process.Interrupts;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class RollbackOnInterruptTest {
    private boolean alsoLater;

    @AfterEach
    void clear() {
        Interrupts.clear();
    }

    @Test
    void openTransactionRollsBackAndTheCleanUpCommits() {
        assertThat(commits("work", RollbackOnInterruptTest::interrupt)).isFalse();
        assertThat(commits("clean-up", () -> {})).isTrue();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(commits("clean-up", () -> {})).isTrue();
    }

    @Test
    void laterTransactionRollsBackIfThePendingInterruptEndsItsWait() {
        interrupt();
        Runnable waiting =
                () -> assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
        assertThat(commits("work", waiting)).isFalse();
    }

    @Test
    void springBatchRecordsItsStatusDespiteAnInterrupt() {
        String name = "org.springframework.batch.core.repository.support.SimpleJobRepository.update";
        assertThat(commits(name, RollbackOnInterruptTest::interrupt)).isTrue();
    }

    @Test
    void optionRollsBackLaterTransactionsUntilTheInterruptIsCaught() {
        alsoLater = true;
        interrupt();
        assertThat(commits("work", () -> {})).isFalse();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(commits("clean-up", () -> {})).isTrue();
    }

    private static void interrupt() {
        Interrupts.send(Thread.currentThread());
    }

    private boolean commits(String name, Runnable work) {
        PseudoTransactionManager manager = new PseudoTransactionManager();
        new RollbackOnInterrupt(alsoLater).postProcessBeforeInitialization(manager, "manager");
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setName(name);
        try {
            template.executeWithoutResult(_ -> work.run());
            return true;
        } catch (CancellationException _) {
            return false;
        }
    }
}
