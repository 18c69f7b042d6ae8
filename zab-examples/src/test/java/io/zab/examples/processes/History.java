package io.zab.examples.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.ChildJvm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Everything that the processes of one cluster have reported. Its monitor guards that and the {@link Member}s. */
final class History {
    final HoldIntervals holds = new HoldIntervals();
    final MessageLedger messages = new MessageLedger();
    final Map<String, FencedRegister> registers =
            Map.of(HoldWorkload.KEPT_LOCK, new FencedRegister(), HoldWorkload.BUSY_LOCK, new FencedRegister());

    private final List<Member> members = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    synchronized void add(Member member) {
        members.add(member);
    }

    synchronized void onError(String error) {
        errors.add(error);
        notifyAll();
    }

    synchronized <T> T read(Supplier<T> reader) {
        return reader.get();
    }

    /** Waits for a condition, which is evaluated at each status report. Fails early if a process reports an error. */
    synchronized void await(String what, BooleanSupplier condition) throws InterruptedException {
        long until = System.nanoTime() + ChildJvm.DEADLINE.toNanos();
        while (errors.isEmpty() && !condition.getAsBoolean()) {
            long left = until - System.nanoTime();
            assertThat(left)
                    .as(() -> "time left until " + what + "\n" + describe())
                    .isPositive();
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        assertThat(errors).as(() -> "errors before " + what + "\n" + describe()).isEmpty();
    }

    /** Checks the invariants that hold at all times. */
    synchronized void check() {
        assertThat(errors).isEmpty();
        holds.check();
        messages.check();
        registers.values().forEach(FencedRegister::check);
    }

    synchronized String summary() {
        return messages + "; registers " + registers;
    }

    private String describe() {
        StringBuilder text = new StringBuilder("at " + System.nanoTime() + ": " + summary() + "; holds " + holds);
        members.forEach(member -> text.append('\n').append(member.describe()));
        return text.toString();
    }
}
