package io.zab.benchmarks.support;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Orders the measurements of a command, logs their progress and keeps a failure from ending the run. */
public final class Runner {
    /** One measurement of one system. Repetitions count from 0. */
    public record Turn<R, S>(R row, S system, int repetition, boolean firstOfRow) {}

    /** Work that may fail. */
    public interface Step {
        void run() throws Exception;
    }

    private final PrintWriter progress;
    private final long startNanos = System.nanoTime();
    private int status;

    public Runner(PrintWriter progress) {
        this.progress = progress;
    }

    /**
     * Returns the measurements in order. The systems of a row run back to back, so that a slow phase of the machine
     * affects them all, and another one goes first in each repetition. Every row runs once before any is repeated.
     */
    public static <R, S> List<Turn<R, S>> turns(List<R> rows, Function<R, List<S>> systems, int repetitions) {
        List<Turn<R, S>> turns = new ArrayList<>();
        for (int repetition = 0; repetition < repetitions; repetition++) {
            for (R row : rows) {
                List<S> order = new ArrayList<>(systems.apply(row));
                Collections.rotate(order, -repetition);
                for (int i = 0; i < order.size(); i++) {
                    turns.add(new Turn<>(row, order.get(i), repetition, i == 0));
                }
            }
        }
        return turns;
    }

    /** Runs a step, and logs its failure. */
    public void attempt(String subject, Step step) {
        attempt(subject, step, _ -> {});
    }

    /** Runs a step, and also passes its failure to {@code onFailure}. */
    public void attempt(String subject, Step step, Consumer<Exception> onFailure) {
        try {
            step.run();
        } catch (Exception e) {
            status = 1;
            e.printStackTrace(progress);
            log(subject, "failed. Run java with -Dlog=WARN to see the servers' logs");
            onFailure.accept(e);
        }
    }

    /** Prints a line of progress with the time since the start. */
    public void log(String subject, String text) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        progress.printf("[%d:%02d] %s: %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), subject, text);
        progress.flush();
    }

    /** Returns the command's exit status, which is 1 if a step has failed. */
    public int status() {
        return status;
    }
}
